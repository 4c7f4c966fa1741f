package io.holdfast.election.internal.partition;

import io.holdfast.election.Leadership;
import io.holdfast.election.Revocation;
import io.holdfast.election.internal.TermHandler;
import io.holdfast.election.internal.TermLoop;
import io.holdfast.locks.LocksOptions;
import org.jspecify.annotations.Nullable;

/** Runs an application's task for each partition of one worker. Thread-safe. */
final class Tasks {
  final TaskForm form;
  final CallPool pool;
  final LocksOptions options;
  final WorkerListener events;

  Tasks(TaskForm form, int maxCalls, LocksOptions options, WorkerListener events) {
    this.form = form;
    this.pool = new CallPool(options.scheduler(), maxCalls);
    this.options = options;
    this.events = events;
  }

  TermHandler work(String partition) {
    return new TermHandler() {
      private volatile @Nullable PartitionRun run;

      @Override
      public void elected(TermLoop loop, Leadership term) {
        var begun = new PartitionRun(Tasks.this, partition, term, loop.supervisor());
        run = begun;
        begun.submit();
      }

      @Override
      public void revoked(Leadership term, Revocation reason, Runnable afterwards) {
        PartitionRun ending = run;
        if (ending == null) {
          afterwards.run();
        } else {
          ending.stop(reason instanceof Revocation.Closed, afterwards);
        }
      }

      @Override
      public boolean isWorker() {
        PartitionRun present = run;
        return present != null && present.isWorker();
      }
    };
  }
}
