package io.holdfast.cli.support;

import io.holdfast.kv.internal.logging.HandOff;
import io.holdfast.kv.internal.logging.LineWriter;
import java.io.BufferedOutputStream;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.charset.Charset;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;

/**
 * A standard stream that never blocks, for commands that hold a lock or serve others. It also
 * covers what libraries log. Thread-safe.
 */
public final class GuardedOutput extends OutputStream {
  private static final int MAX_QUEUED_BYTES = 2 << 20;
  private static final Duration LINE_TIMEOUT = Duration.ofSeconds(5);

  private static volatile List<GuardedOutput> installed = List.of();

  private final PrintStream sink;
  private final LineWriter writer;

  private GuardedOutput(String name, PrintStream sink) {
    this.sink = sink;
    this.writer =
        new LineWriter(
            "holdfast-" + name,
            MAX_QUEUED_BYTES,
            LINE_TIMEOUT,
            lines ->
                sink.println(
                    "holdfast: dropped " + lines + " line(s), because " + name + " was not read"));
    writer.retain();
  }

  /** Guards both standard streams for the rest of the process. */
  public static void install() {
    var out = new GuardedOutput("stdout", System.out);
    var err = new GuardedOutput("stderr", System.err);
    installed = List.of(err, out);
    System.setOut(new PrintStream(new BufferedOutputStream(out), true, Charset.defaultCharset()));
    System.setErr(new PrintStream(new BufferedOutputStream(err), true, System.err.charset()));
    HandOff.disable();
  }

  /** Waits a limited time for queued output. A shutdown hook that prints must end with this. */
  public static void drain() {
    installed.forEach(stream -> stream.writer.flush());
  }

  /** Waits for queued standard error, without allocating memory. */
  public static void drainErrors(long timeoutNanos) {
    if (!installed.isEmpty()) {
      installed.get(0).writer.flush(timeoutNanos);
    }
  }

  @Override
  public void write(int one) {
    write(new byte[] {(byte) one}, 0, 1);
  }

  @Override
  public void write(byte[] from, int offset, int length) {
    byte[] line = Arrays.copyOfRange(from, offset, offset + length);
    writer.submit(
        () -> {
          sink.write(line, 0, length);
          sink.flush();
        },
        length);
  }
}
