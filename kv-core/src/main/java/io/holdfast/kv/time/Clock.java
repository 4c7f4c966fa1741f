package io.holdfast.kv.time;

import java.time.Instant;

/** A source of monotonic and wall-clock time. Thread-safe. */
public interface Clock {
  /** The system clock. */
  Clock SYSTEM =
      new Clock() {
        @Override
        public long nanos() {
          return System.nanoTime();
        }

        @Override
        public Instant wallTime() {
          return Instant.now();
        }
      };

  /**
   * Returns monotonic nanoseconds from an arbitrary origin. Only differences within one process are
   * meaningful. The clock may stop while the machine is suspended.
   */
  long nanos();

  /** Returns the wall-clock time, which can jump in either direction. */
  Instant wallTime();
}
