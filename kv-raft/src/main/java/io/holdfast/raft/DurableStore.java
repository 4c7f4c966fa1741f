package io.holdfast.raft;

import io.holdfast.kv.state.StateMachine;
import io.holdfast.kv.store.LocalStore;
import io.holdfast.kv.store.LogBackedStore;
import io.holdfast.kv.time.Scheduler;
import io.holdfast.kv.time.ThreadScheduler;
import io.holdfast.raft.engine.ConsensusGroup;
import io.holdfast.raft.engine.EngineGroup;
import io.holdfast.raft.storage.Fsync;
import io.holdfast.raft.storage.WatchedDisk;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Opens stores that live in this process and on its disk: a consensus group of one, which opens no
 * socket, or one node of a cluster ({@link DurableStoreOptions#cluster}).
 *
 * <p>All threads are daemons. Those of a store end with it; the consensus engine keeps a few idle
 * ones per JVM, shared by all stores, which end a minute after their last use or with the JVM.
 */
public final class DurableStore {
  private static final Logger logger = LoggerFactory.getLogger(DurableStore.class);

  private DurableStore() {}

  /**
   * Opens the store of a directory, or makes one there. Alone, it returns once it can serve; a node
   * of a cluster may be opened before there is a leader: requests are held for a while until there
   * is one, and refused then (see {@link DurableStoreOptions}).
   *
   * @throws io.holdfast.raft.storage.DirectoryRefusedException when the directory is in use,
   *     somebody else's, of a newer format, or not writable; or when the cluster that the node is
   *     to join does not want it
   * @throws io.holdfast.kv.DamagedException when stored data fails its checks; nothing has been
   *     changed
   * @throws io.holdfast.kv.UnavailableException when the store cannot serve in time, nobody lets it
   *     join, or its disk fails or hangs meanwhile
   */
  public static LocalStore open(DurableStoreOptions options) {
    return openNode(options).store();
  }

  /** The same together with what shows and changes its cluster. */
  public static DurableNode openNode(DurableStoreOptions options) {
    // The engine is what others can come in by.
    return openNode(options, options.cluster() == null ? ConsensusGroup::open : EngineGroup::open);
  }

  /** The same in a group that is joined in a way of the caller's choice. */
  static LocalStore open(DurableStoreOptions options, ConsensusGroup.Opener opener) {
    return openNode(options, opener).store();
  }

  private static DurableNode openNode(DurableStoreOptions options, ConsensusGroup.Opener opener) {
    Scheduler shared = options.scheduler();
    if (shared != null) {
      return open(options, opener, shared, () -> {});
    }
    var own = ThreadScheduler.create("holdfast-store");
    try {
      return open(options, opener, own, own::close);
    } catch (RuntimeException e) {
      own.close();
      throw e;
    }
  }

  private static DurableNode open(
      DurableStoreOptions options,
      ConsensusGroup.Opener opener,
      Scheduler scheduler,
      Runnable afterClose) {
    var onFatal = new FirstOnly(options.onFatal());
    var faults = new FaultRelay();
    StorageListener listener = listener(options);
    var disk =
        new WatchedDisk(
            options.meters() == null ? options.disk() : new MeteredDisk(options.disk(), listener));
    var watch =
        new DiskWatch(
            scheduler,
            options.diskLimits(),
            disk,
            listener,
            hung -> {
              faults.accept(hung);
              onFatal.accept(hung); // also while opening, when the relay has no listener yet
            });
    watch.start();
    try {
      var node = NodeOpening.of(options, disk, faults, scheduler);
      var spec = node.spec(opener, scheduler, listener, onFatal);
      return open(options, spec, () -> close(watch, afterClose));
    } catch (RuntimeException e) {
      watch.close();
      throw e;
    }
  }

  private static StorageListener listener(DurableStoreOptions options) {
    return options.meters() == null
        ? options.listener()
        : StorageListener.all(List.of(new LogMeters(options.meters()), options.listener()));
  }

  private static void close(DiskWatch watch, Runnable afterClose) {
    watch.close();
    afterClose.run();
  }

  /** Passes on the first cause, as {@link DurableStoreOptions#onFatal} promises. Thread-safe. */
  private static final class FirstOnly implements Consumer<Throwable> {
    private final Consumer<? super Throwable> told;
    private final AtomicBoolean done = new AtomicBoolean();

    FirstOnly(Consumer<? super Throwable> told) {
      this.told = told;
    }

    @Override
    public void accept(Throwable cause) {
      if (done.compareAndSet(false, true)) {
        told.accept(cause);
      }
    }
  }

  private static DurableNode open(DurableStoreOptions options, LogSpec spec, Runnable afterClose) {
    var state = new StateMachine();
    var log = ReplicatedLog.open(spec, state);
    try {
      return opened(options, spec, afterClose, state, log);
    } catch (RuntimeException e) {
      log.close();
      throw e;
    }
  }

  private static DurableNode opened(
      DurableStoreOptions options,
      LogSpec spec,
      Runnable afterClose,
      StateMachine state,
      ReplicatedLog log) {
    var storage = spec.storage();
    logger.info(
        "Opened {}: {} of cluster {}, log entries {} to {}, {} buckets",
        options.dataDirectory(),
        spec.group().self(),
        storage.directory().identity().clusterId(),
        storage.log().firstIndex(),
        storage.log().lastIndex(),
        state.view().bucketNames().size());
    if (options.fsync() != Fsync.SYNC) {
      logger.warn(
          "Writes to {} are acknowledged before they are on the disk: a power cut loses them",
          options.dataDirectory());
    }
    var store =
        new LogBackedStore(
            "durable, at " + options.dataDirectory(),
            log,
            state,
            spec.scheduler(),
            options.requestTimeout(),
            options.rules(),
            options.meters(),
            afterClose);
    return new DurableNode(
        store, log.cluster(), log::announce, spec.link()::close, log::clusterSize);
  }
}
