package io.holdfast.kv.internal.backup;

import java.io.IOException;
import java.io.OutputStream;

/** Splits a stream into chunks of equal size, followed by an empty one. Not thread-safe. */
public final class ChunkedOutput extends OutputStream {
  /** Receives the chunks. */
  @FunctionalInterface
  public interface Sink {
    /** Consumes the first {@code length} bytes of an array that will be reused. */
    void accept(byte[] data, int length) throws IOException;
  }

  private final byte[] buffer;
  private final Sink sink;
  private int filled;

  public ChunkedOutput(int chunkBytes, Sink sink) {
    this.buffer = new byte[chunkBytes];
    this.sink = sink;
  }

  @Override
  public void write(int octet) throws IOException {
    write(new byte[] {(byte) octet}, 0, 1);
  }

  @Override
  public void write(byte[] source, int offset, int length) throws IOException {
    int done = 0;
    while (done < length) {
      int count = Math.min(length - done, buffer.length - filled);
      System.arraycopy(source, offset + done, buffer, filled, count);
      done += count;
      filled += count;
      if (filled == buffer.length) {
        emit();
      }
    }
  }

  /** Emits the remaining data and the empty chunk. */
  public void finish() throws IOException {
    if (filled > 0) {
      emit();
    }
    emit();
  }

  private void emit() throws IOException {
    sink.accept(buffer, filled);
    filled = 0;
  }
}
