package io.holdfast.simulation.support;

import io.holdfast.kv.internal.logging.HandOff;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;

/**
 * Captures standard error, and with it the output of SLF4J's simple logger, until closed.
 * Thread-safe.
 */
public final class LogText implements AutoCloseable {
  private final PrintStream before = System.err;
  private final ByteArrayOutputStream text = new ByteArrayOutputStream();

  /** Starts capturing. */
  public LogText() {
    HandOff.flush();
    System.setErr(new PrintStream(text, true, StandardCharsets.UTF_8));
  }

  /** Returns the output captured so far. */
  public String all() {
    HandOff.flush();
    return text.toString(StandardCharsets.UTF_8);
  }

  /** Returns the number of lines that contain {@code part}. */
  public long lines(String part) {
    return all().lines().filter(line -> line.contains(part)).count();
  }

  @Override
  public void close() {
    HandOff.flush();
    System.setErr(before);
    before.print(all());
  }
}
