package io.holdfast.cli;

import io.holdfast.raft.internal.storage.PlainReason;
import java.io.BufferedOutputStream;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.charset.Charset;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * Records write errors on standard output, which {@link PrintStream} swallows, so that redirecting
 * to a full disk does not exit successfully. Thread-safe.
 */
final class StandardOutput extends OutputStream {
  private final OutputStream sink;
  private final AtomicReference<@Nullable IOException> failure = new AtomicReference<>();

  StandardOutput(OutputStream sink) {
    this.sink = sink;
  }

  /** Replaces {@link System#out} with a stream that records errors. */
  static StandardOutput install() {
    var output = new StandardOutput(new FileOutputStream(FileDescriptor.out));
    System.setOut(
        new PrintStream(new BufferedOutputStream(output), true, Charset.defaultCharset()));
    return output;
  }

  /** Returns the first write error. A closed pipe, as with {@code | head}, is not an error. */
  Optional<String> failure() {
    IOException first = failure.get();
    return first == null || String.valueOf(first.getMessage()).contains("Broken pipe")
        ? Optional.empty()
        : Optional.of("standard output could not be written: " + PlainReason.of(first));
  }

  @Override
  public void write(int one) throws IOException {
    write(new byte[] {(byte) one}, 0, 1);
  }

  @Override
  public void write(byte[] from, int offset, int length) throws IOException {
    try {
      sink.write(from, offset, length);
    } catch (IOException e) {
      failure.compareAndSet(null, e);
      throw e;
    }
  }

  @Override
  public void flush() throws IOException {
    sink.flush();
  }
}
