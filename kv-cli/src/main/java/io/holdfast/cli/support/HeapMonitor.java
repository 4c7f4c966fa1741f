package io.holdfast.cli.support;

import java.lang.ref.SoftReference;
import java.time.Duration;

/**
 * Halts the process when its heap is full. Netty and futures swallow {@link OutOfMemoryError}, so
 * the process could otherwise keep collecting garbage without serving.
 *
 * <p>The JVM clears soft references before it throws that error. Everything needed after that point
 * is allocated and loaded beforehand.
 */
public final class HeapMonitor implements Runnable {
  private static final long POLL_MILLIS = 250;
  private static final long COLLECTION_MILLIS = 1000;
  private static final int MIN_FREE_DIVISOR = 10;

  private final Runtime runtime = Runtime.getRuntime();
  private final Halt halt;
  private final long graceNanos;
  private final Runnable relief;

  private HeapMonitor(Halt halt, Duration grace, Runnable relief) {
    this.halt = halt;
    this.graceNanos = grace.toNanos();
    this.relief = relief;
  }

  /**
   * Starts a monitor that halts once the heap has been full for {@code grace}.
   *
   * @param relief frees memory, repeatedly in the second half of that time; must not block
   */
  public static void start(Halt halt, Duration grace, Runnable relief) {
    var thread = new Thread(new HeapMonitor(halt, grace, relief), "holdfast-heap");
    thread.setDaemon(true);
    thread.start();
  }

  @Override
  public void run() {
    try {
      while (!staysFull()) {
        awaitShortage();
      }
      halt.outOfMemory();
    } catch (OutOfMemoryError full) {
      halt.outOfMemory();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private void awaitShortage() throws InterruptedException {
    try {
      var canary = new SoftReference<>(new Object());
      while (canary.get() != null) {
        Thread.sleep(POLL_MILLIS);
      }
    } catch (OutOfMemoryError full) {
      if (graceNanos == 0) {
        throw full;
      }
    }
  }

  private boolean staysFull() throws InterruptedException {
    long startNanos = System.nanoTime();
    while (isFull()) {
      long fullNanos = System.nanoTime() - startNanos;
      if (fullNanos >= graceNanos) {
        return true;
      }
      if (fullNanos >= graceNanos / 2) {
        relieve();
      }
      Thread.sleep(COLLECTION_MILLIS);
    }
    return false;
  }

  private void relieve() {
    try {
      relief.run();
    } catch (OutOfMemoryError full) {
      // The next round tries again.
    }
  }

  /** A soft reference is also cleared by age, so garbage must not count. */
  private boolean isFull() {
    if (hasRoom()) {
      return false;
    }
    runtime.gc();
    return !hasRoom();
  }

  private boolean hasRoom() {
    long max = runtime.maxMemory();
    return max - runtime.totalMemory() + runtime.freeMemory() > max / MIN_FREE_DIVISOR;
  }
}
