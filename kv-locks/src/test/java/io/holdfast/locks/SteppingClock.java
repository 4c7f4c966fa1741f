package io.holdfast.locks;

import io.holdfast.kv.time.Clock;
import java.time.Instant;
import java.util.concurrent.atomic.AtomicLong;

/** A manually advanced clock, whose wall time advances with it. Thread-safe. */
public final class SteppingClock implements Clock {
  private final AtomicLong nanos = new AtomicLong();

  public void step(long by) {
    nanos.addAndGet(by);
  }

  @Override
  public long nanos() {
    return nanos.get();
  }

  @Override
  public Instant wallTime() {
    return Instant.ofEpochSecond(0, nanos.get());
  }
}
