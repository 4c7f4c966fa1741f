package io.holdfast.election.internal.partition;

import io.holdfast.election.Leadership;
import io.holdfast.election.Revocation;
import io.holdfast.election.internal.TermHandler;
import io.holdfast.election.internal.TermLoop;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/** Runs an application's task for each partition of one worker. Thread-safe. */
final class Tasks {
  final TaskForm form;
  final CallPool pool;
  final PartitionClient client;
  final WorkerListener events;
  final Outcomes outcomes;
  private final Map<String, PartitionRun> runs = new ConcurrentHashMap<>();

  Tasks(TaskForm form, int maxCalls, PartitionClient client, WorkerListener events) {
    this.form = form;
    this.pool = new CallPool(client.options().scheduler(), maxCalls);
    this.client = client;
    this.events = events;
    this.outcomes = new Outcomes(client.options());
  }

  List<Notes.Note> notes() {
    var notes = new ArrayList<Notes.Note>();
    runs.values().forEach(run -> run.note().ifPresent(notes::add));
    boolean allFailed = runs.values().stream().allMatch(PartitionRun::hasFailed);
    notes.addAll(outcomes.notes(allFailed && !runs.isEmpty()));
    return notes;
  }

  TermHandler work(String partition) {
    return new TermHandler() {
      private volatile @Nullable PartitionRun run;

      @Override
      public void elected(TermLoop loop, Leadership term) {
        var begun = new PartitionRun(Tasks.this, partition, term, loop.supervisor());
        run = begun;
        runs.put(partition, begun);
        begun.submit();
      }

      @Override
      public void revoked(Leadership term, Revocation reason, Runnable afterwards) {
        PartitionRun ending = run;
        if (ending == null) {
          afterwards.run();
        } else {
          ending.stop(
              reason instanceof Revocation.Closed,
              () -> {
                runs.remove(partition, ending);
                afterwards.run();
              });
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
