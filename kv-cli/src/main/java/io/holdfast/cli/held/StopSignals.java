package io.holdfast.cli.held;

import java.time.Duration;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Predicate;

/**
 * Decides which processes get SIGTERM, and when SIGKILL is due, while a command stops under its
 * lock. No process gets SIGTERM twice. Thread-safe.
 *
 * @param <P> a process
 */
final class StopSignals<P> {
  /** The time for a process that gets SIGTERM only at the timeout. */
  private static final long EXTRA_NANOS = TimeUnit.SECONDS.toNanos(1);

  /** The processes of one command. */
  interface Processes<P> {
    Set<P> running();

    boolean commandHasExited();

    List<P> withDescendants(P root);

    /** Returns true if the process catches or blocks the signal, or if that is unknown. */
    boolean handlesSigterm(P process);

    /** Returns a test that is valid only briefly, because process IDs wrap around. */
    Predicate<P> startedByNow();
  }

  private enum State {
    NEW,
    /** The command has had Ctrl-C, so nothing is signalled until it exits or the timeout. */
    INTERRUPTED,
    /** Processes that start now may be cleanup, and are spared until the timeout. */
    CLEANING_UP,
    /** No process handled SIGTERM, so each new one is a worker and is signalled too. */
    WITHOUT_CLEANUP
  }

  private final Processes<P> processes;
  private final Consumer<P> sigterm;
  private final LongSupplier nanos;
  private final Set<P> signalled = new HashSet<>();
  private State state = State.NEW;

  /** The timeout, and once that has passed, the time for SIGKILL. */
  private long deadline;

  private boolean timedOut;

  StopSignals(Processes<P> processes, Consumer<P> sigterm, LongSupplier nanos) {
    this.processes = processes;
    this.sigterm = sigterm;
    this.nanos = nanos;
  }

  /** Begins the stop. Later calls do nothing. */
  synchronized void begin(Duration timeout, boolean afterCtrlC) {
    if (state == State.NEW) {
      state = afterCtrlC ? State.INTERRUPTED : signalWorkers();
      deadline = nanos.getAsLong() + timeout.toNanos();
    }
  }

  /** Sends the SIGTERMs that are due. Returns false once it is time for SIGKILL. */
  synchronized boolean advance() {
    if (!timedOut && nanos.getAsLong() - deadline >= 0) {
      timedOut = true;
      boolean anyWasSpared = signal(processes.running());
      deadline = nanos.getAsLong() + (anyWasSpared ? EXTRA_NANOS : 0);
    } else if (state == State.INTERRUPTED && !timedOut && processes.commandHasExited()) {
      state = signalWorkers();
    } else if (state == State.WITHOUT_CLEANUP) {
      signal(processes.running());
    }
    return !timedOut || nanos.getAsLong() - deadline < 0;
  }

  private State signalWorkers() {
    Set<P> listed = processes.running();
    if (listed.stream().noneMatch(processes::handlesSigterm)) {
      signal(listed);
      signal(processes.running());
      return State.WITHOUT_CLEANUP;
    }
    Predicate<P> startedBeforeSignal = processes.startedByNow();
    signal(listed);
    // What started between the listing and the signal is not cleanup.
    for (P each : processes.running()) {
      if (startedBeforeSignal.test(each) && !signalled.contains(each)) {
        signal(processes.withDescendants(each));
      }
    }
    return State.CLEANING_UP;
  }

  /** Returns whether any of the processes had not been signalled before. */
  private boolean signal(Collection<P> targets) {
    List<P> unsignalled = targets.stream().filter(signalled::add).toList();
    unsignalled.forEach(sigterm);
    return !unsignalled.isEmpty();
  }
}
