package io.holdfast.cli;

import java.io.OutputStream;
import java.io.PrintStream;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;

/** Replaces standard error, and with it the log of this JVM, until closed. Thread-safe. */
public final class FaultyLog implements AutoCloseable {
  private final PrintStream before = System.err;
  private final CompletableFuture<Void> closed = new CompletableFuture<>();
  private final AtomicInteger lines = new AtomicInteger();

  private FaultyLog(boolean blocks, int failingLine) {
    System.setErr(
        new PrintStream(OutputStream.nullOutputStream()) {
          @Override
          public void println(String line) {
            // The report of a dropped line depends on what ran before.
            if (!line.contains("io.holdfast.logging") && lines.incrementAndGet() == failingLine) {
              throw new IllegalStateException("the appender failed");
            }
            if (blocks) {
              closed.join();
            }
          }
        });
  }

  /** Blocks every line. */
  public static FaultyLog blocked() {
    return new FaultyLog(true, 0);
  }

  /** Throws from one line, counted from 1. */
  static FaultyLog throwingAt(int line) {
    return new FaultyLog(false, line);
  }

  /** Returns the number of lines that have arrived. */
  public int lines() {
    return lines.get();
  }

  @Override
  public void close() {
    System.setErr(before);
    closed.complete(null);
  }
}
