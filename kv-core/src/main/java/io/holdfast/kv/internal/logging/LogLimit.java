package io.holdfast.kv.internal.logging;

import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * Limits the rate of one kind of log line, and counts those that it suppresses. A period begins
 * with its first line. Thread-safe.
 */
public final class LogLimit {
  private final int maxLines;
  private final long periodNanos;
  private final LongSupplier nanos;
  private long startNanos;
  private int lines;
  private long suppressed;

  /** Allows {@code maxLines} in each period of the monotonic clock {@code nanos}. */
  public LogLimit(int maxLines, Duration period, LongSupplier nanos) {
    this.maxLines = maxLines;
    this.periodNanos = period.toNanos();
    this.nanos = nanos;
  }

  public static LogLimit oncePerSecond(LongSupplier nanos) {
    return new LogLimit(1, Duration.ofSeconds(1), nanos);
  }

  public static LogLimit oncePerMinute(LongSupplier nanos) {
    return new LogLimit(1, Duration.ofMinutes(1), nanos);
  }

  /** Returns whether a line may be written now. If not, it counts as suppressed. */
  public synchronized boolean tryAcquire() {
    long now = nanos.getAsLong();
    if (lines == 0 || now - startNanos >= periodNanos) {
      startNanos = now;
      lines = 0;
    }
    if (lines == maxLines) {
      suppressed++;
      return false;
    }
    lines++;
    return true;
  }

  /** Returns the number of lines that were suppressed since the last call. */
  public synchronized long drainSuppressed() {
    long count = suppressed;
    suppressed = 0;
    return count;
  }

  /** Ends the period, so that the next line is allowed. */
  public synchronized void reset() {
    lines = 0;
  }

  /** A limit for each key, so that a flood of one cannot hide another. Thread-safe. */
  public static final class PerKey {
    /** Bounds memory, because strangers may choose the keys. */
    private static final int MAX_KEYS = 1000;

    private final Map<String, LogLimit> limits = new HashMap<>();
    private final Supplier<LogLimit> fresh;

    public PerKey(Supplier<LogLimit> fresh) {
      this.fresh = fresh;
    }

    /** Returns the limit of a key. Too many keys make all limits start afresh. */
    public synchronized LogLimit of(String key) {
      if (limits.size() >= MAX_KEYS && !limits.containsKey(key)) {
        limits.clear();
      }
      return limits.computeIfAbsent(key, _ -> fresh.get());
    }
  }
}
