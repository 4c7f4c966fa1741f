package io.holdfast.election.internal.partition;

import io.holdfast.kv.time.Clock;
import io.holdfast.locks.LocksOptions;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Summarizes the calls of one worker for the planner. Thread-safe. */
public final class Outcomes {
  private final Clock clock;
  private final long patience;
  private volatile long successNanos;
  private long failureNanos;
  private Notes.@Nullable Note failure;

  public Outcomes(LocksOptions options) {
    this.clock = options.scheduler().clock();
    this.patience = WorkerContext.patienceNanos(options);
    this.successNanos = clock.nanos();
  }

  public void succeeded() {
    successNanos = clock.nanos();
  }

  /** Records a failure, but only every few seconds, because each one causes a write. */
  public synchronized void failed(Throwable error) {
    if (failure == null || clock.nanos() - failureNanos > patience / 2) {
      failureNanos = clock.nanos();
      failure = new Notes.Note(Notes.Kind.ALL_FAILING, "", clock.wallTime() + " " + error);
    }
  }

  /**
   * Returns the note on the worker, if it needs one.
   *
   * @param allFailed whether the last call of each of its partitions has failed
   */
  public synchronized List<Notes.Note> notes(boolean allFailed) {
    long idle = clock.nanos() - successNanos;
    if (allFailed && failure != null && idle > patience / 5) {
      return List.of(failure);
    }
    return idle > patience ? List.of(new Notes.Note(Notes.Kind.NO_SUCCESS, "", "")) : List.of();
  }
}
