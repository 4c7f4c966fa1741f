package io.holdfast.election.internal;

import io.holdfast.election.LeaderTask;
import io.holdfast.election.Leadership;
import io.holdfast.election.Revocation;
import io.holdfast.election.RunPolicy;
import io.holdfast.locks.LocksOptions;
import org.jspecify.annotations.Nullable;

/** Runs a task in each term of a candidacy. Called in the loop's mailbox. */
final class TermTask implements TermHandler {
  private final LeaderTask task;
  private final RunPolicy policy;
  private final LocksOptions options;
  private volatile @Nullable TaskRun run;

  TermTask(LeaderTask task, RunPolicy policy, LocksOptions options) {
    this.task = task;
    this.policy = policy;
    this.options = options;
  }

  @Override
  public void elected(TermLoop loop, Leadership term) {
    var begun = new TaskRun(task, policy, options, loop, term);
    run = begun;
    begun.begin();
  }

  @Override
  public void revoked(Leadership term, Revocation reason, Runnable afterwards) {
    TaskRun ending = run;
    if (ending == null) {
      afterwards.run();
    } else {
      ending.revoke(afterwards);
    }
  }

  @Override
  public boolean isWorker() {
    TaskRun present = run;
    return present != null && present.isWorker();
  }
}
