package io.holdfast.bench.load;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;

/** Paces the requests of one round, using {@link System#nanoTime}. Thread-safe. */
interface Pace {
  /**
   * Waits until the caller may send.
   *
   * @return the time from which latency is measured; if it is after the round's end, the caller
   *     must not send
   */
  long awaitTurn();

  /** Returns a closed loop: each caller sends as soon as it has a reply. */
  static Pace closed() {
    return System::nanoTime;
  }

  /**
   * Returns an open loop: requests are due at fixed times and sent by any free caller. Latency is
   * measured from the due time, which avoids coordinated omission when the server stalls.
   *
   * @param perSecond the rate; must be positive
   */
  static Pace open(long startNanos, long perSecond) {
    double interval = (double) TimeUnit.SECONDS.toNanos(1) / perSecond;
    var next = new AtomicLong();
    return () -> {
      long due = startNanos + (long) (next.getAndIncrement() * interval);
      for (long left = due - System.nanoTime(); left > 0; left = due - System.nanoTime()) {
        LockSupport.parkNanos(left);
      }
      return due;
    };
  }
}
