package io.holdfast.kv.internal;

import io.holdfast.kv.Bytes;
import io.holdfast.kv.DamagedException;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;

/**
 * Reads the binary format written by {@link BinaryWriter} (ADR 002). Not thread-safe.
 *
 * <p>Malformed input throws {@link DamagedException} with the offset. Lengths are checked against
 * the remaining input, so corrupt data cannot cause a large allocation.
 */
public final class BinaryReader {
  private static final char REPLACEMENT = '\uFFFD';

  private final String what;
  private final ByteBuffer source;
  private final int start;

  /**
   * Creates a reader over the remaining bytes of {@code source}, without moving its position.
   *
   * @param what the input's name for error messages, such as "snapshot"
   */
  public BinaryReader(String what, ByteBuffer source) {
    this.what = what;
    this.source = source.slice();
    this.start = source.position();
  }

  /** Reads an unsigned byte. */
  public int u8() {
    need(1);
    return source.get() & 0xff;
  }

  /** Reads a byte that must be 0 or 1. */
  public boolean bool() {
    int found = u8();
    if (found > 1) {
      throw damagedBefore(1, "found flag " + found + ", expected 0 or 1");
    }
    return found == 1;
  }

  /** Reads a big-endian int. */
  public int fixed32() {
    need(Integer.BYTES);
    return source.getInt();
  }

  /** Reads a big-endian long. */
  public long fixed64() {
    need(Long.BYTES);
    return source.getLong();
  }

  /**
   * Reads a minimally encoded unsigned LEB128. Values that need 64 bits are returned as negative.
   */
  public long varint() {
    long value = 0;
    for (int shift = 0; shift < 70; shift += 7) {
      int next = u8();
      value |= (long) (next & 0x7f) << shift;
      if (next < 0x80) {
        if ((shift > 0 && next == 0) || (shift == 63 && next > 1)) {
          throw damagedBefore(
              1, "found varint byte " + next + " in an overlong or overflowing encoding");
        }
        return value;
      }
    }
    throw damagedBefore(1, "found a varint of more than 10 bytes");
  }

  /** Reads a varint that must be a non-negative {@code long}. */
  public long unsigned() {
    int before = source.position();
    long value = varint();
    if (value < 0) {
      throw damagedAt(
          before, "found " + Long.toUnsignedString(value) + ", expected at most " + Long.MAX_VALUE);
    }
    return value;
  }

  /** Reads a varint that must be a non-negative {@code int}. */
  public int unsignedInt() {
    int before = source.position();
    long value = varint();
    if (value < 0 || value > Integer.MAX_VALUE) {
      throw damagedAt(
          before,
          "found " + Long.toUnsignedString(value) + ", expected at most " + Integer.MAX_VALUE);
    }
    return (int) value;
  }

  /** Reads a length-prefixed UTF-8 string. */
  public String string() {
    int before = source.position();
    var utf8 = new byte[length()];
    source.get(utf8);
    String text = new String(utf8, StandardCharsets.UTF_8);
    // Only strict decoding can distinguish malformed input from a literal U+FFFD.
    if (text.indexOf(REPLACEMENT) >= 0) {
      checkUtf8(utf8, before);
    }
    return text;
  }

  private void checkUtf8(byte[] utf8, int before) {
    try {
      StandardCharsets.UTF_8.newDecoder().decode(ByteBuffer.wrap(utf8));
    } catch (CharacterCodingException e) {
      throw damagedAt(before, "found a string that is not UTF-8");
    }
  }

  /** Reads and copies a length-prefixed byte sequence. */
  public Bytes bytes() {
    var data = new byte[length()];
    source.get(data);
    return Bytes.wrap(data);
  }

  /** Reads a count, then that many elements using {@code item}. */
  public <T> List<T> list(Supplier<? extends T> item) {
    int count = length();
    var items = new ArrayList<T>(Math.min(count, 1024));
    for (int i = 0; i < count; i++) {
      items.add(item.get());
    }
    return items;
  }

  /** Returns the number of unread bytes. */
  public int remaining() {
    return source.remaining();
  }

  /** Checks that all input has been consumed. */
  public void end() {
    if (source.hasRemaining()) {
      throw damagedAt(source.position(), "found " + source.remaining() + " bytes after the end");
    }
  }

  /** Creates an exception for an unrecognized value in the last {@code width} bytes read. */
  public DamagedException unknown(String element, int width, long found, String known) {
    return damagedBefore(
        width,
        "found "
            + element
            + " "
            + found
            + ", expected "
            + known
            + "; upgrade to a release that supports it, or restore the data if it is damaged");
  }

  /** Creates an exception for content that was decoded but is invalid. */
  public DamagedException nonsense(RuntimeException cause) {
    return new DamagedException(
        what + " at offset " + (start + source.position()) + ": " + cause.getMessage(), cause);
  }

  /**
   * Reads a length or count. Each element takes at least one byte, which bounds the valid range.
   */
  private int length() {
    int before = source.position();
    long length = varint();
    if (length < 0 || length > source.remaining()) {
      throw damagedAt(
          before,
          "found length "
              + Long.toUnsignedString(length)
              + ", but "
              + source.remaining()
              + " bytes remain");
    }
    return (int) length;
  }

  private void need(int bytes) {
    if (source.remaining() < bytes) {
      throw damagedAt(
          source.position(),
          "unexpected end of input, expected "
              + bytes
              + " more bytes but "
              + source.remaining()
              + " remain");
    }
  }

  private DamagedException damagedBefore(int width, String problem) {
    return damagedAt(source.position() - width, problem);
  }

  private DamagedException damagedAt(int offset, String problem) {
    return new DamagedException(what + " at offset " + (start + offset) + ": " + problem);
  }
}
