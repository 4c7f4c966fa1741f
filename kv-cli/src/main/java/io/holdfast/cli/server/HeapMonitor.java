package io.holdfast.cli.server;

import io.holdfast.cli.support.ExitCode;
import java.io.PrintStream;
import java.lang.ref.SoftReference;
import java.nio.charset.StandardCharsets;

/**
 * Halts the server when its heap is full. Netty and futures swallow {@link OutOfMemoryError}, so
 * the process could otherwise keep collecting garbage without serving.
 *
 * <p>The JVM clears soft references before it throws that error. Everything needed after that point
 * is allocated and loaded beforehand.
 */
final class HeapMonitor implements Runnable {
  private static final long POLL_MILLIS = 250;
  private static final int MIN_FREE_DIVISOR = 10;

  private final Runtime runtime = Runtime.getRuntime();
  private final PrintStream errors = System.err;
  private final byte[] message =
      "holdfast: halted because it ran out of memory: raise -Xmx or lower the quota.\n"
          .getBytes(StandardCharsets.UTF_8);

  private HeapMonitor() {}

  static void start() {
    var thread = new Thread(new HeapMonitor(), "holdfast-heap");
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
      halt();
    } catch (OutOfMemoryError full) {
      halt();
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

  private void halt() {
    try {
      errors.write(message, 0, message.length);
      errors.flush();
    } finally {
      runtime.halt(ExitCode.LOCAL_FAULT);
    }
  }
}
