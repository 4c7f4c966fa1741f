package io.holdfast.kv.internal;

import io.holdfast.kv.Bytes;
import io.holdfast.kv.InvalidArgumentException;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Collection;
import java.util.function.Consumer;

/**
 * Writes the binary format (ADR 002) to a growable array. Each method has a counterpart of the same
 * name in {@link BinaryReader}. Not thread-safe.
 */
public class BinaryWriter {
  private static final byte[] NOTHING = {};

  private byte[] buffer;
  private int size;

  /** Creates a writer without a buffer, for {@code CommandSize}. */
  public BinaryWriter() {
    buffer = NOTHING;
  }

  /** Creates a writer with an initial capacity of {@code expectedBytes}. */
  public BinaryWriter(int expectedBytes) {
    buffer = new byte[Math.max(16, expectedBytes)];
  }

  /** Writes the low eight bits of {@code value}. */
  public void u8(int value) {
    ensure(1);
    buffer[size++] = (byte) value;
  }

  /** Writes a byte that is 0 or 1. */
  public final void bool(boolean value) {
    u8(value ? 1 : 0);
  }

  /** Writes a big-endian int. */
  public void fixed32(int value) {
    ensure(Integer.BYTES);
    for (int shift = 24; shift >= 0; shift -= 8) {
      buffer[size++] = (byte) (value >>> shift);
    }
  }

  /** Writes a big-endian long. */
  public void fixed64(long value) {
    ensure(Long.BYTES);
    for (int shift = 56; shift >= 0; shift -= 8) {
      buffer[size++] = (byte) (value >>> shift);
    }
  }

  /** Writes a minimally encoded unsigned LEB128. Negative values take ten bytes. */
  public void varint(long value) {
    ensure(10);
    long rest = value;
    while ((rest & ~0x7fL) != 0) {
      buffer[size++] = (byte) (rest | 0x80);
      rest >>>= 7;
    }
    buffer[size++] = (byte) rest;
  }

  /**
   * Writes a varint length followed by UTF-8 bytes.
   *
   * @throws InvalidArgumentException if the text has an unpaired surrogate; replacing it could make
   *     replicas diverge
   */
  public void string(String text) {
    checkPairs(text);
    byte[] utf8 = text.getBytes(StandardCharsets.UTF_8);
    varint(utf8.length);
    ensure(utf8.length);
    System.arraycopy(utf8, 0, buffer, size, utf8.length);
    size += utf8.length;
  }

  /** Writes a varint length followed by the bytes. */
  public void bytes(Bytes data) {
    varint(data.length());
    ensure(data.length());
    data.copyTo(buffer, size);
    size += data.length();
  }

  /** Writes a varint count, then each element using {@code item}. */
  public final <T> void list(Collection<T> items, Consumer<? super T> item) {
    varint(items.size());
    items.forEach(item);
  }

  /** Returns the number of bytes written. */
  public final int size() {
    return size;
  }

  /** Returns a copy of the bytes written. */
  public final byte[] toArray() {
    return Arrays.copyOf(buffer, size);
  }

  /** Copies the bytes written so far to {@code sink}. */
  public final void writeTo(OutputStream sink) throws IOException {
    sink.write(buffer, 0, size);
  }

  /** Discards the contents and keeps the buffer. */
  public final void clear() {
    size = 0;
  }

  /** Rejects unpaired surrogates; see {@link #string}. */
  public static void checkPairs(String text) {
    for (int i = 0; i < text.length(); i++) {
      char c = text.charAt(i);
      if (Character.isSurrogate(c)) {
        if (Character.isLowSurrogate(c)
            || i + 1 == text.length()
            || !Character.isLowSurrogate(text.charAt(i + 1))) {
          throw new InvalidArgumentException(
              "text contains an unpaired surrogate at index "
                  + i
                  + " and cannot be encoded as UTF-8");
        }
        i++;
      }
    }
  }

  private void ensure(int more) {
    int needed = Math.addExact(size, more);
    if (needed > buffer.length) {
      buffer =
          Arrays.copyOf(
              buffer, Math.max(needed, (int) Math.min(Integer.MAX_VALUE - 8L, buffer.length * 2L)));
    }
  }
}
