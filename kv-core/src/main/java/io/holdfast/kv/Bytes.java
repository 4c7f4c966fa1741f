package io.holdfast.kv;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/**
 * An immutable byte sequence, compared by content. Bytes are copied only when they enter or leave
 * the API, through {@link #copyOf} and {@link #toArray}.
 */
public final class Bytes {
  /** The empty sequence. */
  public static final Bytes EMPTY = new Bytes(new byte[0]);

  private final byte[] data;

  private Bytes(byte[] data) {
    this.data = data;
  }

  /**
   * Copies an array.
   *
   * @param data the bytes to copy
   * @return a sequence independent of the array
   */
  public static Bytes copyOf(byte[] data) {
    return data.length == 0 ? EMPTY : new Bytes(data.clone());
  }

  /**
   * Wraps an array without copying it.
   *
   * @param data the bytes, which the caller must never modify again
   * @return a sequence backed by the array
   */
  public static Bytes wrap(byte[] data) {
    return data.length == 0 ? EMPTY : new Bytes(data);
  }

  /**
   * Encodes a string as UTF-8.
   *
   * @param text the string
   * @return the encoded bytes
   */
  public static Bytes utf8(String text) {
    return wrap(text.getBytes(StandardCharsets.UTF_8));
  }

  /** Returns the backing array, which must not be modified. */
  byte[] unwrapped() {
    return data;
  }

  /** Returns the number of bytes. */
  public int length() {
    return data.length;
  }

  /** Returns whether the length is zero. */
  public boolean isEmpty() {
    return data.length == 0;
  }

  /**
   * Reads one byte.
   *
   * @param index the zero-based position
   * @return the byte
   * @throws IndexOutOfBoundsException if the index is out of range
   */
  public byte at(int index) {
    return data[index];
  }

  /** Returns a copy of the bytes. */
  public byte[] toArray() {
    return data.clone();
  }

  /**
   * Copies all bytes into an array.
   *
   * @param target the destination
   * @param offset the first position to write
   */
  public void copyTo(byte[] target, int offset) {
    System.arraycopy(data, 0, target, offset, data.length);
  }

  /** Returns a read-only view of the bytes, without copying. */
  public ByteBuffer asByteBuffer() {
    return ByteBuffer.wrap(data).asReadOnlyBuffer();
  }

  /** Returns the bytes decoded as UTF-8, with replacement characters for malformed input. */
  public String utf8() {
    return new String(data, StandardCharsets.UTF_8);
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof Bytes that && Arrays.equals(data, that.data);
  }

  @Override
  public int hashCode() {
    return Arrays.hashCode(data);
  }

  /** Returns the length and the first 16 bytes, which keeps logs short. */
  @Override
  public String toString() {
    var shown = new StringBuilder("Bytes[").append(data.length).append(':');
    for (int i = 0; i < Math.min(data.length, 16); i++) {
      char c = (char) (data[i] & 0xff);
      shown.append(c >= 0x20 && c < 0x7f ? c : '.');
    }
    return shown.append(data.length > 16 ? "…]" : "]").toString();
  }
}
