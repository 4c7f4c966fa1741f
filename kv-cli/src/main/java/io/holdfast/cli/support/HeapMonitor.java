package io.holdfast.cli.support;

import java.lang.ref.SoftReference;

/**
 * Halts the server when its heap is full. Netty and futures swallow {@link OutOfMemoryError}, so
 * the process could otherwise keep collecting garbage without serving.
 *
 * <p>The JVM clears soft references before it throws that error. Everything needed after that point
 * is allocated and loaded beforehand.
 */
public final class HeapMonitor implements Runnable {
  private static final long POLL_MILLIS = 250;
  private static final int MIN_FREE_DIVISOR = 10;

  private final Runtime runtime = Runtime.getRuntime();
  private final Halt halt;

  private HeapMonitor(Halt halt) {
    this.halt = halt;
  }

  public static void start(Halt halt) {
    var thread = new Thread(new HeapMonitor(halt), "holdfast-heap");
    thread.setDaemon(true);
    thread.start();
  }

  @Override
  public void run() {
    try {
      while (!isFull()) {
        var canary = new SoftReference<>(new Object());
        while (canary.get() != null) {
          Thread.sleep(POLL_MILLIS);
        }
      }
      halt.outOfMemory();
    } catch (OutOfMemoryError full) {
      halt.outOfMemory();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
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
