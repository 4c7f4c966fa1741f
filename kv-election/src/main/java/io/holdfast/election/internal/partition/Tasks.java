package io.holdfast.election.internal.partition;

import io.holdfast.election.Leadership;
import io.holdfast.election.Revocation;
import io.holdfast.election.internal.TermHandler;
import io.holdfast.election.internal.TermLoop;
import io.holdfast.locks.LocksOptions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/** Runs an application's task for each partition of one worker. Thread-safe. */
final class Tasks {
  /** After this many units of patience, the trouble of a partition is forgotten. */
  static final int MEMORY = 30;

  private record Failure(String error, long nanos) {}

  final TaskForm form;
  final CallPool pool;
  final LocksOptions options;
  final WorkerListener events;
  final long patienceNanos;
  private final Map<String, PartitionRun> runs = new ConcurrentHashMap<>();
  private final Map<String, Failure> failed = new ConcurrentHashMap<>();

  Tasks(TaskForm form, int maxCalls, LocksOptions options, WorkerListener events) {
    this.form = form;
    this.pool = new CallPool(options.scheduler(), maxCalls);
    this.options = options;
    this.events = events;
    this.patienceNanos = WorkerContext.patienceNanos(options);
  }

  /** Records that a partition keeps failing. The record outlasts the partition's move. */
  void keepsFailing(String partition, String error, long nanos) {
    failed.put(partition, new Failure(error, nanos));
  }

  void works(String partition) {
    failed.remove(partition);
  }

  List<Notes.Note> notes() {
    long now = options.scheduler().clock().nanos();
    var notes = new ArrayList<Notes.Note>();
    runs.values().forEach(run -> run.note(now).ifPresent(notes::add));
    failed.values().removeIf(failure -> now - failure.nanos > MEMORY * patienceNanos);
    failed.forEach(
        (partition, failure) ->
            notes.add(new Notes.Note(Notes.Kind.FAILED, partition, failure.error)));
    return notes;
  }

  boolean hasFailed(String partition) {
    return failed.containsKey(partition);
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
