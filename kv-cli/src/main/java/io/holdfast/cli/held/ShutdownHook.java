package io.holdfast.cli.held;

import io.holdfast.cli.support.GuardedOutput;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/**
 * On SIGINT or SIGTERM, stops the child command before releasing its lock, so that the command
 * never overlaps with the next holder. Active until closed. Thread-safe.
 */
public final class ShutdownHook implements AutoCloseable {
  private static final long SIGNAL_MILLIS = 250;

  private final Thread thread;

  private ShutdownHook(Thread thread) {
    this.thread = thread;
  }

  /**
   * Registers the hook.
   *
   * @param gate the gate through which the command is started
   * @param timeout how long the command may take to stop
   * @param release releases the lock or leadership; runs on the hook's thread
   */
  public static ShutdownHook register(
      StartGate<ChildProcess> gate, Duration timeout, Runnable release) {
    var thread = new Thread(() -> end(gate, timeout, release), "holdfast-shutdown");
    Runtime.getRuntime().addShutdownHook(thread);
    return new ShutdownHook(thread);
  }

  /**
   * Waits for {@code child} and returns its exit status. During shutdown it also waits for
   * descendants, which still rely on the lock.
   */
  public static int waitFor(ChildProcess child, StartGate<ChildProcess> gate, Duration timeout)
      throws InterruptedException {
    int status = child.waitFor();
    // A signal to the whole process group can end the command before this JVM has reacted to it.
    if (!gate.isClosed() && child.hasProcesses()) {
      TimeUnit.MILLISECONDS.sleep(SIGNAL_MILLIS);
    }
    if (gate.isClosed()) {
      child.stop(timeout);
    } else {
      child.detach();
    }
    return status;
  }

  static void end(StartGate<ChildProcess> gate, Duration timeout, Runnable release) {
    Optional<ChildProcess> child = gate.close();
    try {
      if (child.isPresent()) {
        child.get().stop(timeout);
      }
    } catch (InterruptedException e) {
      child.get().terminate(Duration.ZERO);
    }
    release.run();
    GuardedOutput.drain();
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
