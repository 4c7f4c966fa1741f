package io.holdfast.support;

import java.io.OutputStream;
import java.io.PrintStream;
import java.lang.reflect.Field;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.slf4j.LoggerFactory;
import org.slf4j.spi.LocationAwareLogger;

/** Replaces standard error, and with it the log of this JVM, until closed. Thread-safe. */
public final class FaultyLog implements AutoCloseable {
  private final PrintStream before = System.err;
  private final CompletableFuture<Void> closed = new CompletableFuture<>();
  private final AtomicInteger lines = new AtomicInteger();
  private final Map<Object, Object> levels = new HashMap<>();

  private FaultyLog(boolean blocks, int failingLine) {
    enableInfo();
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

  /** The command's configuration hides these lines, and the simple logger has no API for levels. */
  private void enableInfo() {
    try {
      Object factory = LoggerFactory.getILoggerFactory();
      for (var each : ((Map<?, ?>) field(factory, "loggerMap").get(factory)).entrySet()) {
        if (each.getKey().toString().startsWith("io.holdfast.")) {
          levels.put(each.getValue(), swapLevel(each.getValue(), LocationAwareLogger.INFO_INT));
        }
      }
    } catch (ReflectiveOperationException e) {
      throw new IllegalStateException(e);
    }
  }

  private static Object swapLevel(Object logger, Object level) {
    try {
      Field field = field(logger, "currentLogLevel");
      Object old = field.get(logger);
      field.set(logger, level);
      return old;
    } catch (ReflectiveOperationException e) {
      throw new IllegalStateException(e);
    }
  }

  private static Field field(Object owner, String name) throws NoSuchFieldException {
    Field field = owner.getClass().getDeclaredField(name);
    field.setAccessible(true);
    return field;
  }

  /** Blocks every line. */
  public static FaultyLog blocked() {
    return new FaultyLog(true, 0);
  }

  /** Throws from one line, counted from 1. */
  public static FaultyLog throwingAt(int line) {
    return new FaultyLog(false, line);
  }

  /** Returns the number of lines that have arrived. */
  public int lines() {
    return lines.get();
  }

  @Override
  public void close() {
    levels.forEach(FaultyLog::swapLevel);
    System.setErr(before);
    closed.complete(null);
  }
}
