package io.holdfast.election.internal;

import io.holdfast.election.Leadership;
import io.holdfast.election.Revocation;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/** Runs a task in each term of a candidacy. Called in the loop's mailbox. */
public final class TermRuns implements TermHandler {
  /** The task during one term. */
  public interface Run {
    void begin();

    /** Stops the task, and runs {@code afterwards} once it has returned. May be repeated. */
    void stop(Revocation reason, Runnable afterwards);

    /** Returns whether the calling thread runs the task. */
    default boolean isWorker() {
      return false;
    }
  }

  private final BiFunction<TermLoop, Leadership, Run> create;
  private volatile @Nullable Run run;

  public TermRuns(BiFunction<TermLoop, Leadership, Run> create) {
    this.create = create;
  }

  @Override
  public void elected(TermLoop loop, Leadership term) {
    Run begun = create.apply(loop, term);
    run = begun;
    begun.begin();
  }

  @Override
  public void revoked(Leadership term, Revocation reason, Runnable afterwards) {
    Run ending = run;
    if (ending == null) {
      afterwards.run();
    } else {
      ending.stop(reason, afterwards);
    }
  }

  @Override
  public boolean isWorker() {
    Run present = run;
    return present != null && present.isWorker();
  }
}
