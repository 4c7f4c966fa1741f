package io.holdfast.locks;

import io.holdfast.kv.time.Clock;
import java.time.Instant;
import java.util.concurrent.atomic.AtomicLong;

/** A clock that moves when it is told to; its wall time moves along. Thread-safe. */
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
