package io.holdfast.net.fuzz;

import io.holdfast.kv.internal.logging.HandOff;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/**
 * Captures logged errors and uncaught exceptions. Netty logs unhandled pipeline exceptions, failed
 * event loop tasks and leaked buffers as errors. While open, this intercepts {@code System.err}, to
 * which slf4j-simple writes. Thread-safe.
 */
public final class ErrorLogCapture implements AutoCloseable {
  private final PrintStream before = System.err;
  private final Thread.UncaughtExceptionHandler handlerBefore =
      Thread.getDefaultUncaughtExceptionHandler();
  private final List<String> heard = new ArrayList<>();

  /** Listens from now on. */
  public ErrorLogCapture() {
    HandOff.flush();
    System.setErr(new PrintStream(new Lines(), true, StandardCharsets.UTF_8));
    Thread.setDefaultUncaughtExceptionHandler(
        (thread, failure) -> add("thread " + thread.getName() + " ended by " + failure));
  }

  /** Fails if any error has been captured. */
  public void assertNone() {
    HandOff.flush();
    synchronized (heard) {
      if (!heard.isEmpty()) {
        var all = String.join("\n", heard);
        heard.clear();
        throw new AssertionError("the log complains:\n" + all);
      }
    }
  }

  @Override
  public void close() {
    System.setErr(before);
    Thread.setDefaultUncaughtExceptionHandler(handlerBefore);
  }

  private void add(String line) {
    synchronized (heard) {
      if (heard.size() < 60) {
        heard.add(line);
      }
    }
  }

  private void line(String line) {
    before.println(line);
    boolean ofNetty = line.contains(" WARN io.netty") || line.contains("LEAK");
    boolean goesOn;
    synchronized (heard) {
      goesOn = !heard.isEmpty() && (line.startsWith("\tat ") || line.startsWith("Caused by"));
    }
    if (ofNetty || goesOn || line.contains(" ERROR ")) {
      add(line);
    }
  }

  /** Cuts what is printed into lines; the stream above it is synchronized. */
  private final class Lines extends ByteArrayOutputStream {
    @Override
    public synchronized void write(byte[] bytes, int from, int length) {
      for (int i = from; i < from + length; i++) {
        write(bytes[i]);
      }
    }

    @Override
    public synchronized void write(int b) {
      if (b == '\n') {
        line(toString(StandardCharsets.UTF_8));
        reset();
      } else {
        super.write(b);
      }
    }
  }
}
