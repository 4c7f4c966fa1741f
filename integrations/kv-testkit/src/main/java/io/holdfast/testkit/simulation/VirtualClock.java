package io.holdfast.testkit.simulation;

import io.holdfast.kv.time.Clock;
import java.time.Instant;

/** A manual clock. Written by the simulation thread and read by any thread. */
final class VirtualClock implements Clock {
  private volatile long nanos;
  private volatile Instant wallAtZero = VirtualScheduler.EPOCH;

  @Override
  public long nanos() {
    return nanos;
  }

  @Override
  public Instant wallTime() {
    return wallAtZero.plusNanos(nanos);
  }

  void moveTo(long newNanos) {
    nanos = Math.max(nanos, newNanos);
  }

  void setWallTime(Instant now) {
    wallAtZero = now.minusNanos(nanos);
  }
}
