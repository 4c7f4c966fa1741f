package io.holdfast.net.connection.internal;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;

/** Limits one kind of log message to one per second. Thread-safe and lock-free. */
public final class LogRate {
  private static final long PAUSE_NANOS = TimeUnit.SECONDS.toNanos(1);

  private final AtomicLong nextNanos = new AtomicLong(System.nanoTime());
  private final AtomicInteger suppressed = new AtomicInteger();

  /** Returns true for one caller per second and counts the other calls as suppressed. */
  public boolean tryAcquire() {
    long next = nextNanos.get();
    long now = System.nanoTime();
    boolean first = now - next >= 0 && nextNanos.compareAndSet(next, now + PAUSE_NANOS);
    if (!first) {
      suppressed.incrementAndGet();
    }
    return first;
  }

  /** Returns and resets the number of suppressed reports. */
  public int drainSuppressed() {
    return suppressed.getAndSet(0);
  }
}
