package io.holdfast.cli.bench;

import io.holdfast.cli.bench.load.Load;
import io.holdfast.cli.bench.load.Metric;
import java.time.Duration;
import java.util.function.Supplier;

/** Runs a load until its rate has stopped rising and the JIT compilers are nearly idle. */
final class WarmUp {
  static final Duration WINDOW = Duration.ofSeconds(2);
  static final int MAX_WINDOWS = 30;

  private static final double MAX_RISE = 1.1;

  /** A tenth of a core. The rate alone would not do: it can pause, and a paced one never rises. */
  private static final Duration MAX_COMPILING = WINDOW.dividedBy(10);

  private WarmUp() {}

  /**
   * Returns false if the load was still not steady after a minute.
   *
   * @param compiling the CPU time that the compilers of the servers and clients have used so far
   */
  static boolean untilSteady(Load load, Supplier<Duration> compiling) throws InterruptedException {
    double best = 0;
    for (int window = 0; window < MAX_WINDOWS; window++) {
      Duration before = compiling.get();
      double rate = load.round(WINDOW).figure(Metric.RATE);
      boolean compiled = compiling.get().minus(before).compareTo(MAX_COMPILING) < 0;
      if (compiled && rate <= best * MAX_RISE) {
        return true;
      }
      best = Math.max(best, rate);
    }
    return false;
  }
}
