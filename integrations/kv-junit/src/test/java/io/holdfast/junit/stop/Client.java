package io.holdfast.junit.stop;

import io.holdfast.election.Elections;
import io.holdfast.election.Partitions;
import io.holdfast.kv.KeyValueStore;
import io.holdfast.kv.time.ThreadScheduler;
import io.holdfast.locks.Locks;
import io.holdfast.locks.LocksOptions;
import io.holdfast.schedule.Jobs;
import io.holdfast.simulation.support.ForwardingScheduler;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;

/** The recipe clients of one process, on threads that a test can hold back. */
final class Client implements AutoCloseable {
  final Locks locks;
  final Elections elections;
  final Partitions partitions;
  private final KeyValueStore store;
  private final LocksOptions options;
  private final List<Jobs> jobs = new CopyOnWriteArrayList<>();
  private final List<Runnable> onClose = new CopyOnWriteArrayList<>();
  private final ThreadScheduler threads = ThreadScheduler.create("stop-contract");
  private volatile CompletableFuture<Void> gate = CompletableFuture.completedFuture(null);

  Client(KeyValueStore store, String bucket, Duration leaseTtl) {
    this.store = store;
    this.options =
        LocksOptions.on(new Gated())
            .bucket(bucket)
            .leaseTtl(leaseTtl)
            .closeTimeout(Duration.ofSeconds(30));
    this.locks = Locks.on(store, options);
    this.elections = Elections.on(store, options);
    this.partitions = Partitions.on(store, options);
  }

  Jobs newJobs() {
    var created = Jobs.on(store, options);
    jobs.add(created);
    return created;
  }

  void onClose(Runnable action) {
    onClose.add(action);
  }

  /** Delays new tasks, and so the sending of requests and the delivery of grants. */
  void holdBack() {
    gate = new CompletableFuture<>();
  }

  void resume() {
    gate.complete(null);
  }

  /** Resumes after the calling thread has had time to start a call that blocks. */
  void resumeSoon() {
    threads.schedule(Duration.ofMillis(20), this::resume);
  }

  /** Closes the clients but not their threads. */
  void closeClients() {
    jobs.forEach(Jobs::close);
    partitions.close();
    elections.close();
    locks.close();
  }

  @Override
  public void close() {
    resume();
    closeClients();
    onClose.forEach(Runnable::run);
    threads.close();
  }

  private final class Gated extends ForwardingScheduler {

    Gated() {
      super(threads);
    }

    @Override
    public void execute(Runnable task) {
      var current = gate;
      threads.execute(() -> {
        current.join();
        task.run();
      });
    }
  }
}
