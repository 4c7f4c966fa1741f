package io.holdfast.election.internal.partition;

import io.holdfast.kv.internal.logging.Printable;
import io.holdfast.kv.time.Clock;
import io.holdfast.locks.LocksOptions;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Summarizes the calls of one worker for the planner. Thread-safe. */
public final class Outcomes {
  static final Duration NO_SUCCESS_AFTER = Duration.ofSeconds(10);
  private static final Duration ALL_FAILING_AFTER = Duration.ofSeconds(2);
  private static final Duration FAILURE_INTERVAL = Duration.ofSeconds(5);

  private final Clock clock;
  private final LocksOptions options;
  private volatile long successNanos;
  private long failureNanos;
  private Notes.@Nullable Note failure;

  public Outcomes(LocksOptions options) {
    this.clock = options.scheduler().clock();
    this.options = options;
    this.successNanos = clock.nanos();
  }

  public void succeeded() {
    successNanos = clock.nanos();
  }

  /** Records a failure, but only every few seconds, because each one causes a write. */
  public synchronized void failed(Throwable error) {
    if (failure == null || hasPassed(FAILURE_INTERVAL, failureNanos)) {
      failureNanos = clock.nanos();
      failure =
          new Notes.Note(
              Notes.Kind.ALL_FAILING, "", clock.wallTime() + " " + Printable.text(error));
    }
  }

  /**
   * Returns the note on the worker, if it needs one.
   *
   * @param allFailed whether the last call of each of its partitions has failed
   */
  public synchronized List<Notes.Note> notes(boolean allFailed) {
    if (allFailed && failure != null && hasPassed(ALL_FAILING_AFTER, successNanos)) {
      return List.of(failure);
    }
    boolean idle = hasPassed(NO_SUCCESS_AFTER, successNanos);
    return idle ? List.of(new Notes.Note(Notes.Kind.NO_SUCCESS, "", "")) : List.of();
  }

  private boolean hasPassed(Duration time, long sinceNanos) {
    return clock.nanos() - sinceNanos > WorkerContext.scaledNanos(options, time);
  }
}
