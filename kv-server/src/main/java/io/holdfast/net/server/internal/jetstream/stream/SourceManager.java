package io.holdfast.net.server.internal.jetstream.stream;

import io.holdfast.kv.BucketId;
import io.holdfast.kv.BucketSource;
import io.holdfast.kv.internal.BucketMode;
import io.holdfast.kv.internal.engine.store.LocalStore;
import io.holdfast.kv.internal.engine.table.BucketView;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Runs one {@link SourceCopier} for each source of each bucket. Every cluster node does this;
 * conditional writes ensure that each entry is copied once.
 *
 * <p>Thread-safe. Copiers are added and removed on one event loop.
 */
public final class SourceManager implements AutoCloseable {
  private record Id(BucketId bucket, BucketSource source, BucketMode mode) {}

  private final LocalStore store;
  private final ScheduledExecutorService executor;
  private final Map<Id, SourceCopier> copiers = new ConcurrentHashMap<>();
  private final AtomicBoolean due = new AtomicBoolean();
  private final Runnable changed = this::scheduleReconcile;

  public SourceManager(LocalStore store, ScheduledExecutorService executor) {
    this.store = store;
    this.executor = executor;
  }

  /** Starts copiers for existing buckets and listens for configuration changes. */
  public void start() {
    store.view().addBucketsListener(changed);
    scheduleReconcile();
  }

  private void scheduleReconcile() {
    if (due.compareAndSet(false, true)) {
      run(
          executor,
          () -> {
            due.set(false);
            reconcile();
          });
    }
  }

  /** Submits a task, or drops it if the server has shut down. */
  static void run(Executor executor, Runnable task) {
    try {
      executor.execute(task);
    } catch (RejectedExecutionException closed) {
      // Copying resumes from the stored position after a restart.
    }
  }

  /** Starts and stops copiers to match the bucket configurations. Event loop only. */
  private void reconcile() {
    Map<Id, BucketView> wanted = new HashMap<>();
    for (String name : store.view().bucketNames()) {
      BucketView bucket = store.view().bucket(name);
      if (bucket != null) {
        bucket
            .config()
            .sources()
            .forEach(source ->
                wanted.put(new Id(bucket.id(), source, BucketMode.of(bucket.config())), bucket));
      }
    }
    copiers
        .entrySet()
        .removeIf(each -> {
          boolean gone = !wanted.containsKey(each.getKey());
          if (gone) {
            each.getValue().stop();
          }
          return gone;
        });
    wanted.forEach((id, bucket) ->
        copiers.computeIfAbsent(
            id, absent -> new SourceCopier(store, executor, bucket, id.source())));
    // Wake existing copiers too, because their source bucket may have just appeared.
    copiers.values().forEach(SourceCopier::wake);
  }

  /** Returns the state of a bucket's sources, in configuration order. */
  List<Map<String, Object>> info(BucketView bucket) {
    var infos = new ArrayList<Map<String, Object>>();
    for (BucketSource source : bucket.config().sources()) {
      SourceCopier copier =
          copiers.get(new Id(bucket.id(), source, BucketMode.of(bucket.config())));
      if (copier != null) {
        infos.add(copier.info());
      }
    }
    return infos;
  }

  @Override
  public void close() {
    store.view().removeBucketsListener(changed);
    copiers.values().forEach(SourceCopier::stop);
  }
}
