package io.holdfast.cli.bench.load;

import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;

/** Paces the requests of one round, using {@link System#nanoTime}. Thread-safe. */
interface Pace {
  /** Creates the pace of each round. */
  @FunctionalInterface
  interface Factory {
    Pace between(long startNanos, long endNanos);
  }

  /** Returns even or random arrivals, or a closed loop if {@code perSecond} is 0. */
  static Factory at(long perSecond, boolean atRandom) {
    if (perSecond == 0) {
      return (start, end) -> closed();
    }
    return (start, end) ->
        atRandom ? random(start, end, perSecond, new Random()) : open(start, perSecond);
  }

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
      parkUntil(due);
      return due;
    };
  }

  /** Returns an open loop of independent callers, whose arrivals are a Poisson process. */
  static Pace random(long startNanos, long endNanos, long perSecond, Random random) {
    double meanInterval = (double) TimeUnit.SECONDS.toNanos(1) / perSecond;
    var latest = new AtomicLong(startNanos);
    return () -> {
      long due = latest.addAndGet((long) (random.nextExponential() * meanInterval));
      parkUntil(due - endNanos < 0 ? due : endNanos);
      return due;
    };
  }

  private static void parkUntil(long due) {
    for (long left = due - System.nanoTime(); left > 0; left = due - System.nanoTime()) {
      LockSupport.parkNanos(left);
    }
  }
}
