package io.holdfast.cli.held;

import java.time.Duration;

/**
 * On SIGINT or SIGTERM, stops the child command before releasing its lock, so that the command
 * never overlaps with the next holder. Active until closed. Thread-safe.
 */
public final class ShutdownHook implements AutoCloseable {
  private static final Duration GRACE = Duration.ofSeconds(5);

  private final Thread thread;

  private ShutdownHook(Thread thread) {
    this.thread = thread;
  }

  /**
   * Registers the hook.
   *
   * @param gate the gate through which the command is started
   * @param release releases the lock or leadership; runs on the hook's thread
   */
  public static ShutdownHook register(StartGate<ChildProcess> gate, Runnable release) {
    var thread = new Thread(() -> end(gate, release), "holdfast-shutdown");
    Runtime.getRuntime().addShutdownHook(thread);
    return new ShutdownHook(thread);
  }

  /**
   * Waits for {@code child} and returns its exit status. During shutdown it also waits for
   * descendants, which still rely on the lock.
   */
  public static int waitFor(ChildProcess child, StartGate<ChildProcess> gate)
      throws InterruptedException {
    int status = child.waitFor();
    if (gate.isClosed()) {
      child.terminate(GRACE);
    }
    return status;
  }

  static void end(StartGate<ChildProcess> gate, Runnable release) {
    gate.close().ifPresent(child -> child.terminate(GRACE));
    release.run();
  }

  @Override
  public void close() {
    try {
      Runtime.getRuntime().removeShutdownHook(thread);
    } catch (IllegalStateException shuttingDown) {
      // The hook is already running and will clean up.
    }
  }
}
