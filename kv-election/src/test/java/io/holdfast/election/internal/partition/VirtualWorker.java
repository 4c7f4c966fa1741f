package io.holdfast.election.internal.partition;

import io.holdfast.election.Leadership;
import io.holdfast.election.Revocation;
import io.holdfast.election.internal.TermHandler;
import io.holdfast.election.internal.TermLoop;
import io.holdfast.kv.Bytes;
import io.holdfast.locks.LocksOptions;
import io.holdfast.simulation.SimulatedClient;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Function;

/** A worker whose tasks take virtual time to stop, and no thread. */
public final class VirtualWorker {
  public static final String SET = "tenants";

  public final SimulatedClient process;
  public final PartitionClient client;
  public final Worker worker;

  /** The term of each task that is running. */
  public final Map<String, Leadership> working = new TreeMap<>();

  /** How long a task takes to return from a planned move. */
  public Function<String, Duration> stopTime = partition -> Duration.ofMillis(100);

  /** Whether it notes each task that is stopping, as if it were overdue. Old workers do not. */
  public boolean notesStops;

  private final BiConsumer<String, Leadership> onStart;

  public VirtualWorker(
      SimulatedClient process,
      LocksOptions options,
      String id,
      Duration restartDelay,
      Set<String> partitions,
      BiConsumer<String, Leadership> onStart) {
    this.process = process;
    this.onStart = onStart;
    this.client = new PartitionClient(process.store(), options, () -> {});
    this.worker =
        client.newWorker(
            PartitionKeys.of(SET),
            new WorkerSpec(id, restartDelay, Bytes.EMPTY, partitions, Task::new, this::notes));
    worker.start();
  }

  private List<Notes.Note> notes() {
    return working.entrySet().stream()
        .filter(task -> notesStops && !task.getValue().isLeader())
        .map(task -> new Notes.Note(Notes.Kind.OVERDUE, task.getKey(), ""))
        .toList();
  }

  private final class Task implements TermHandler {
    private final String partition;

    Task(String partition) {
      this.partition = partition;
    }

    @Override
    public void elected(TermLoop loop, Leadership term) {
      onStart.accept(partition, term);
      working.put(partition, term);
    }

    @Override
    public void revoked(Leadership term, Revocation reason, Runnable afterwards) {
      Runnable stop =
          () -> {
            working.remove(partition, term);
            afterwards.run();
          };
      if (reason instanceof Revocation.Closed) {
        process.scheduler().schedule(stopTime.apply(partition), stop);
      } else {
        stop.run();
      }
    }

    @Override
    public boolean isWorker() {
      return false;
    }
  }
}
