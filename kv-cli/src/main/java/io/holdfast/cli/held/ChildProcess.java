package io.holdfast.cli.held;

import static io.holdfast.cli.held.ProcessTree.POLL_NANOS;

import io.holdfast.cli.support.UserLocale;
import io.holdfast.kv.FencingToken;
import io.holdfast.kv.InvalidArgumentException;
import io.holdfast.kv.internal.DaemonThreads;
import io.holdfast.kv.time.DurationText;
import java.io.IOException;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/**
 * Starts a command under a lock or leadership, and waits for it and its descendants. Thread-safe.
 */
public final class ChildProcess {
  private static final Set<String> LAUNCHER_VARIABLES =
      Set.of("HOLDFAST_JVM", "HOLDFAST_SERVER_JVM", "HOLDFAST_TERMINAL");

  private final Process process;
  private final ProcessTree tree;
  private final StopSignals<ProcessHandle> signals;
  private boolean killAnnounced;

  private ChildProcess(Process process, String mark) {
    this.process = process;
    this.tree = new ProcessTree(process, mark);
    this.signals = new StopSignals<>(tree, ProcessHandle::destroy, System::nanoTime);
  }

  /**
   * Starts {@code command} with this process's standard streams.
   *
   * @param variable the environment variable that receives {@code held}, the lock or election name
   */
  public static ChildProcess start(
      List<String> command, String variable, String held, FencingToken token) {
    var builder = new ProcessBuilder(command).inheritIO();
    UserLocale.restore(builder.environment());
    builder.environment().keySet().removeAll(LAUNCHER_VARIABLES);
    builder.environment().put(variable, held);
    ProcessTree.mark(builder.environment(), token.toString());
    try {
      return new ChildProcess(builder.start(), token.toString());
    } catch (IOException e) {
      throw new InvalidArgumentException("cannot run '" + command.get(0) + "': " + reason(e), e);
    }
  }

  /** Extracts the operating system's error text from the JDK's message. */
  private static String reason(IOException failure) {
    return String.valueOf(failure.getMessage()).replaceFirst("^.*error=\\d+, ", "");
  }

  /** Waits for the command and returns its exit status, which is 128+n after signal n. */
  public int waitFor() throws InterruptedException {
    return process.waitFor();
  }

  /** Stops the command while its lock is held, as {@link StopSignals} decides, and waits for it. */
  void stop(Duration timeout) throws InterruptedException {
    signals.begin(timeout, TerminalInterrupt.hasReached(process.toHandle(), tree));
    while (hasProcesses()) {
      if (!signals.advance()) {
        announceKill(timeout, "; --stop-timeout allows more time");
        tree.kill();
        return;
      }
      TimeUnit.NANOSECONDS.sleep(POLL_NANOS);
    }
  }

  boolean hasProcesses() {
    return !tree.running().isEmpty();
  }

  /** Prints on another thread, because a blocked standard error must not prevent the kill. */
  private synchronized void announceKill(Duration waited, String remedy) {
    if (killAnnounced) {
      return;
    }
    killAnnounced = true;
    Thread printer =
        DaemonThreads.create(
            "holdfast-kill",
            () ->
                System.err.println(
                    "holdfast: the command did not stop within %s; sending SIGKILL%s"
                        .formatted(DurationText.display(waited), remedy)));
    printer.start();
    try {
      TimeUnit.NANOSECONDS.timedJoin(printer, Math.min(5 * POLL_NANOS, waited.toNanos() / 10));
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /**
   * Stops the command after its lock is lost, and waits for it. Every process gets SIGTERM, even
   * one that starts later, and SIGKILL after {@code grace}. Idempotent.
   */
  public void terminate(Duration grace) {
    long deadline = System.nanoTime() + grace.toNanos();
    Set<ProcessHandle> signalled = new LinkedHashSet<>();
    for (Set<ProcessHandle> left = tree.running(); !left.isEmpty(); left = tree.running()) {
      left.stream().filter(signalled::add).forEach(ProcessHandle::destroy);
      if (System.nanoTime() - deadline >= 0 || !pause()) {
        announceKill(grace, "");
        tree.kill();
        return;
      }
    }
  }

  /** Sleeps briefly. Returns false if interrupted, which ends the grace period. */
  private boolean pause() {
    try {
      TimeUnit.NANOSECONDS.sleep(POLL_NANOS);
      return true;
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return false;
    }
  }
}
