package io.holdfast.kv.internal.engine.command;

import io.holdfast.kv.Bytes;
import io.holdfast.kv.Names;
import io.holdfast.kv.internal.BinaryWriter;

/** Measures the encoded size of a command by running the codec against a counting writer. */
public final class CommandSize {
  private CommandSize() {}

  /**
   * Returns the encoded size of {@code command} in bytes.
   *
   * @throws io.holdfast.kv.InvalidArgumentException if it cannot be encoded; see {@link
   *     BinaryWriter#string}
   */
  public static long of(Command command) {
    var counter = new Counter();
    CommandCodec.write(counter, command);
    return counter.bytes;
  }

  /** Counts bytes instead of storing them. */
  private static final class Counter extends BinaryWriter {
    private long bytes;

    Counter() {
      super();
    }

    @Override
    public void u8(int value) {
      bytes++;
    }

    @Override
    public void fixed32(int value) {
      bytes += Integer.BYTES;
    }

    @Override
    public void fixed64(long value) {
      bytes += Long.BYTES;
    }

    @Override
    public void varint(long value) {
      bytes += value == 0 ? 1 : (Long.SIZE - Long.numberOfLeadingZeros(value) + 6) / 7;
    }

    @Override
    public void string(String text) {
      checkPairs(text);
      int length = Names.utf8Length(text);
      varint(length);
      bytes += length;
    }

    @Override
    public void bytes(Bytes data) {
      varint(data.length());
      bytes += data.length();
    }
  }
}
