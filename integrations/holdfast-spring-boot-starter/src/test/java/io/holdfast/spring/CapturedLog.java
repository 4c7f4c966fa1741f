package io.holdfast.spring;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.holdfast.kv.internal.logging.HandOff;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.util.stream.Stream;

/** Collects what is logged until it is closed. */
public final class CapturedLog implements AutoCloseable {
  private final ByteArrayOutputStream log = new ByteArrayOutputStream();
  private final PrintStream original = System.err;

  public CapturedLog() {
    HandOff.flush();
    System.setErr(new PrintStream(log, true, UTF_8));
  }

  /** Returns the number of lines that contain all the texts. */
  public long count(String... texts) {
    HandOff.flush();
    return log.toString(UTF_8)
        .lines()
        .filter(line -> Stream.of(texts).allMatch(line::contains))
        .count();
  }

  @Override
  public void close() {
    System.setErr(original);
    original.print(log.toString(UTF_8));
  }
}
