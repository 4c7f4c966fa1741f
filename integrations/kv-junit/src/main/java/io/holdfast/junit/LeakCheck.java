package io.holdfast.junit;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** The resource leak checks that run after a passing test. */
enum LeakCheck {
  LOCKS("these locks are still held", "release them", "mayKeepLocks"),
  WATCHES(
      "watches are still open",
      "close them, or the locks, elections or views that they belong to",
      "mayKeepWatches"),
  THREADS("these threads are still running", "stop them", "mayKeepThreads");

  /** How long background cleanup may take. */
  private static final Duration GRACE_PERIOD = Duration.ofSeconds(2);

  private static final long POLL_MILLIS = 5;

  private final String found;
  private final String advice;
  private final String setting;

  LeakCheck(String found, String advice, String setting) {
    this.found = found;
    this.advice = advice;
    this.setting = setting;
  }

  /** Lists the resources that are currently open. */
  @FunctionalInterface
  interface Probe {
    List<String> now() throws InterruptedException;
  }

  boolean isAllowed(HoldfastTest test) {
    return switch (this) {
      case LOCKS -> test.mayKeepLocks();
      case WATCHES -> test.mayKeepWatches();
      case THREADS -> test.mayKeepThreads();
    };
  }

  /** Fails if resources remain after the grace period, unless the annotation allows them. */
  void check(HoldfastTest test, Probe probe) throws InterruptedException {
    if (isAllowed(test)) {
      return;
    }
    long end = System.nanoTime() + GRACE_PERIOD.toNanos();
    List<String> left = probe.now();
    while (!left.isEmpty() && System.nanoTime() - end < 0) {
      TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
      left = probe.now();
    }
    if (!left.isEmpty()) {
      throw new AssertionError(
          "the test passed, but %s: %s (%s, or allow it: @HoldfastTest(%s = true))"
              .formatted(found, String.join(", ", left), advice, setting));
    }
  }
}
