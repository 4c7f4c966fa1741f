package io.holdfast.raft.internal.engine;

import com.alipay.sofa.jraft.entity.RaftOutter.SnapshotMeta;
import io.holdfast.kv.internal.engine.log.AppliedState;
import io.holdfast.kv.internal.logging.Log;
import io.holdfast.raft.internal.storage.DiskFullException;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;

/**
 * Takes snapshots and compacts the log for a standalone group. State is captured on the group's
 * thread and written in the background, one snapshot at a time. Only {@link #saving} is shared.
 */
final class StandaloneSnapshots {
  private static final Log logger = Log.of(StandaloneSnapshots.class);

  private final Member self;
  private final GroupStorage storage;
  private final GuardedLog log;
  private final Executor background;
  private final Replica replica;
  private final Group group;

  /** The index of the latest durable snapshot. The log is retained from the previous one. */
  private long newest;

  private volatile CompletableFuture<Void> saving = CompletableFuture.completedFuture(null);

  /**
   * The group's status at the start of a step.
   *
   * @param last the last durable and applied index
   * @param leads whether it accepts writes; permanently false after a failure
   */
  record Status(long last, boolean leads, boolean closed) {}

  /** Thread-safe callbacks into the group. */
  interface Group {
    /** Runs {@code step} on the group's thread, or {@code late} inline if it has closed. */
    void step(Consumer<Status> step, Runnable late);

    /** Stops the node after a fatal failure. */
    void stop(String what, Throwable cause);
  }

  StandaloneSnapshots(
      Member self,
      GroupStorage storage,
      GuardedLog log,
      Executor background,
      Replica replica,
      Group group) {
    this.self = self;
    this.storage = storage;
    this.log = log;
    this.background = background;
    this.replica = replica;
    this.group = group;
  }

  /** Records the index of the snapshot loaded at startup. */
  void restored(long index) {
    newest = index;
  }

  /** Takes a snapshot and compacts the log, unless nothing has changed or one is in progress. */
  void capture(Status at, Runnable done) {
    if (!at.leads() || at.closed() || at.last() == newest || areSaving()) {
      done.run();
      return;
    }
    var saved = new CompletableFuture<Void>();
    saving = saved;
    try {
      AppliedState.Captured state = replica.capture();
      var meta =
          SnapshotMeta.newBuilder()
              .setLastIncludedIndex(at.last())
              .setLastIncludedTerm(storage.log().termAt(at.last()))
              .addPeers(PeerIds.of(self).toString())
              .build();
      background.execute(() -> save(meta, state, saved, done));
    } catch (RuntimeException | Error e) {
      saved.complete(null);
      try {
        group.stop("a snapshot could not be taken", e);
      } finally {
        done.run();
      }
    }
  }

  private void save(
      SnapshotMeta meta,
      AppliedState.Captured state,
      CompletableFuture<Void> saved,
      Runnable done) {
    long index = meta.getLastIncludedIndex();
    // A request that follows the completion must not find this snapshot in progress.
    Runnable finish =
        () -> {
          saved.complete(null);
          done.run();
        };
    try {
      long startNanos = System.nanoTime();
      long bytes = SnapshotSaver.write(storage.snapshots(), meta, state);
      replica.snapshotTaken(index, bytes, Duration.ofNanos(System.nanoTime() - startNanos));
      group.step(now -> cut(index, now, finish), finish);
    } catch (DiskFullException e) {
      logger.warn("No snapshot was taken, and the log keeps growing: {}", e.getMessage());
      finish.run();
    } catch (RuntimeException | IOException | Error e) {
      // Includes OutOfMemoryError: without completion, no further snapshot would be taken.
      group.stop("a snapshot could not be written", e);
      finish.run();
    } finally {
      saved.complete(null);
    }
  }

  /** Compacts up to the previous snapshot, so that a slightly lagging peer can use the log. */
  private void cut(long saved, Status at, Runnable done) {
    long before = newest;
    newest = saved;
    compactThrough(before, at, done);
  }

  /** Compacts up to the latest snapshot, for use when the disk is full. */
  void compactToLatest(Status at, Runnable done) {
    compactThrough(newest, at, done);
  }

  private void compactThrough(long snapshot, Status at, Runnable done) {
    try {
      if (snapshot > 0 && at.leads()) {
        log.truncateBefore(snapshot + 1);
      }
    } finally {
      done.run();
    }
  }

  /** Returns whether a snapshot is being written. Thread-safe. */
  boolean areSaving() {
    return !saving.isDone();
  }

  /** Waits for the snapshot being written. Thread-safe. */
  void awaitSaved(long nanos) throws InterruptedException, TimeoutException, ExecutionException {
    saving.get(nanos, TimeUnit.NANOSECONDS);
  }
}
