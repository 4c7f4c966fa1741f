package io.holdfast.cli.held;

import static io.holdfast.cli.held.ProcessTree.POLL_NANOS;

import io.holdfast.cli.support.UserLocale;
import io.holdfast.kv.FencingToken;
import io.holdfast.kv.InvalidArgumentException;
import io.holdfast.kv.internal.text.DurationText;
import io.holdfast.kv.internal.thread.DaemonThreads;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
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
  private final Watchdog watchdog;
  private volatile boolean terminating;
  private boolean killAnnounced;

  private ChildProcess(Process process, String mark, Watchdog watchdog) {
    this.process = process;
    this.watchdog = watchdog;
    this.tree = new ProcessTree(Optional.of(process.toHandle()), mark);
    this.signals = new StopSignals<>(tree, ProcessHandle::destroy, System::nanoTime);
  }

  /**
   * Starts {@code command} with this process's standard streams.
   *
   * @param variable the environment variable that receives {@code held}, the lock or election name
   * @param grace how long the command may take to exit if this process is killed
   */
  public static ChildProcess start(
      List<String> command, String variable, String held, FencingToken token, Duration grace) {
    var builder = new ProcessBuilder(command).inheritIO();
    UserLocale.restore(builder.environment());
    builder.environment().keySet().removeAll(LAUNCHER_VARIABLES);
    builder.environment().put(variable, held);
    ProcessTree.mark(builder.environment(), token.toString());
    var watchdog = Watchdog.start(token.toString(), grace);
    try {
      Process started = builder.start();
      watchdog.watch(started.pid());
      return new ChildProcess(started, token.toString(), watchdog);
    } catch (IOException e) {
      watchdog.dismiss();
      throw new InvalidArgumentException("cannot run '" + command.get(0) + "': " + reason(e), e);
    }
  }

  /** Extracts the operating system's error text from the JDK's message. */
  private static String reason(IOException failure) {
    return String.valueOf(failure.getMessage())
        .replaceFirst("(?s)^.*error: \\d+ \\((.*)\\)\\s*$", "$1");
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
        break;
      }
      TimeUnit.NANOSECONDS.sleep(POLL_NANOS);
    }
    watchdog.dismiss();
  }

  /** Lets the background processes of a command that has exited normally outlive this process. */
  void detach() {
    if (!terminating) {
      watchdog.dismiss();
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
    terminating = true;
    tree.terminate(grace, () -> announceKill(grace, ""));
    watchdog.dismiss();
  }
}
