package io.holdfast.election.internal.partition;

import io.holdfast.election.internal.TermHandler;
import io.holdfast.election.internal.TermRuns;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** Runs an application's task for each partition of one worker. Thread-safe. */
final class Tasks {
  final TaskForm form;
  final CallPool pool;
  final PartitionClient client;
  final String set;
  final Outcomes outcomes;

  /** The run of each partition, from its beginning until its task has stopped. */
  final Map<String, PartitionRun> runs = new ConcurrentHashMap<>();

  Tasks(TaskForm form, int maxCalls, PartitionClient client, String set) {
    this.form = form;
    this.pool = new CallPool(client.options().scheduler(), maxCalls);
    this.client = client;
    this.set = set;
    this.outcomes = new Outcomes(client.options());
  }

  List<Notes.Note> notes() {
    var notes = new ArrayList<Notes.Note>();
    runs.values().forEach(run -> run.note().ifPresent(notes::add));
    if (notes.stream().noneMatch(note -> note.kind() == Notes.Kind.RETRYING)) {
      // A pool that is merely busy is no trouble.
      notes.removeIf(note -> note.kind() == Notes.Kind.DELAYED);
    }
    boolean allFailed = runs.values().stream().allMatch(PartitionRun::hasFailed);
    notes.addAll(outcomes.notes(allFailed && !runs.isEmpty()));
    return notes;
  }

  TermHandler work(String partition) {
    return new TermRuns((loop, term) -> new PartitionRun(this, partition, term, loop.supervisor()));
  }
}
