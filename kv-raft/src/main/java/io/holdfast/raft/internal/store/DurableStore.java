package io.holdfast.raft.internal.store;

import io.holdfast.kv.internal.engine.state.StateMachine;
import io.holdfast.kv.internal.engine.store.LocalStore;
import io.holdfast.kv.internal.engine.store.LogBackedStore;
import io.holdfast.kv.internal.logging.Log;
import io.holdfast.kv.internal.time.Repeating;
import io.holdfast.kv.time.Scheduler;
import io.holdfast.kv.time.ThreadScheduler;
import io.holdfast.raft.internal.disk.DescriptorReserve;
import io.holdfast.raft.internal.disk.DiskWatchdog;
import io.holdfast.raft.internal.disk.FaultRelay;
import io.holdfast.raft.internal.disk.LogMeters;
import io.holdfast.raft.internal.disk.MeteredDisk;
import io.holdfast.raft.internal.disk.PinnedDisk;
import io.holdfast.raft.internal.disk.SyncMonitor;
import io.holdfast.raft.internal.disk.WaitingDisk;
import io.holdfast.raft.internal.engine.ConsensusGroup;
import io.holdfast.raft.internal.engine.jraft.ConsensusGroups;
import io.holdfast.raft.internal.engine.jraft.EngineGroup;
import io.holdfast.raft.internal.link.JRaftProtobuf;
import io.holdfast.raft.internal.link.LinkTls;
import io.holdfast.raft.internal.listener.StorageListener;
import io.holdfast.raft.internal.node.LogContext;
import io.holdfast.raft.internal.options.DurableStoreOptions;
import io.holdfast.raft.internal.startup.PeerLinks;
import io.holdfast.raft.internal.storage.Fsync;
import io.holdfast.raft.internal.storage.WatchedDisk;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Opens persistent, in-process stores: either standalone, without any socket, or as a node of a
 * Raft cluster (see {@link DurableStoreOptions#cluster}).
 *
 * <p>All threads are daemons and end with the store, except for a few that JRaft shares across the
 * JVM, which end after a minute of inactivity.
 */
public final class DurableStore {
  private static final Log logger = Log.of(DurableStore.class);

  private static final Duration CERTIFICATE_POLL = Duration.ofSeconds(2);
  private static final Duration DIRECTORY_POLL = Duration.ofSeconds(1);

  private DurableStore() {}

  /**
   * Opens or creates a store. A standalone store is ready when this returns. A cluster node may
   * return before a leader is elected; requests then wait for one until they time out.
   *
   * @param options the data directory and settings
   * @return the store
   * @throws io.holdfast.raft.internal.storage.DirectoryRefusedException if the directory is in use,
   *     belongs to another node, has a newer format or is not writable, or if the cluster rejects
   *     the node
   * @throws io.holdfast.kv.DamagedException if stored data is corrupt; nothing is modified
   * @throws io.holdfast.kv.UnavailableException if opening or joining times out, or the disk fails
   */
  public static LocalStore open(DurableStoreOptions options) {
    return openNode(options).store();
  }

  /**
   * Opens a store like {@link #open(DurableStoreOptions)} and exposes its cluster controls.
   *
   * @param options the data directory and settings
   * @return the node
   */
  public static DurableNode openNode(DurableStoreOptions options) {
    return openNode(options, PeerLinks.loadTls(options.cluster()));
  }

  /**
   * Opens a store whose certificates for peers the caller can reload.
   *
   * @param options the data directory and settings
   * @param tls the loaded files of {@code ClusterOptions.tls}
   * @return the node
   */
  public static DurableNode openNode(DurableStoreOptions options, @Nullable LinkTls tls) {
    // Even a one-node cluster needs JRaft, so that other nodes can join.
    return openNode(
        options, tls, options.cluster() == null ? ConsensusGroups::open : EngineGroup::open);
  }

  /** Opens a store with a specific consensus implementation. */
  static LocalStore open(DurableStoreOptions options, ConsensusGroup.Opener opener) {
    return openNode(options, opener).store();
  }

  static DurableNode openNode(DurableStoreOptions options, ConsensusGroup.Opener opener) {
    return openNode(options, PeerLinks.loadTls(options.cluster()), opener);
  }

  private static DurableNode openNode(
      DurableStoreOptions options, @Nullable LinkTls tls, ConsensusGroup.Opener opener) {
    JRaftProtobuf.requireCompatible();
    Scheduler shared = options.scheduler();
    if (shared != null) {
      return open(options, tls, opener, shared, () -> {});
    }
    var own = ThreadScheduler.create("holdfast-store");
    try {
      return open(options, tls, opener, own, own::close);
    } catch (RuntimeException e) {
      own.close();
      throw e;
    }
  }

  private static DurableNode open(
      DurableStoreOptions options,
      @Nullable LinkTls tls,
      ConsensusGroup.Opener opener,
      Scheduler scheduler,
      Runnable afterClose) {
    var onFatal = new FirstOnly(options.onFatal());
    var faults = new FaultRelay();
    StorageListener listener = listener(options);
    // Innermost, so that an operation which has waited is checked again.
    var pinned = new PinnedDisk(options.disk(), options.dataDirectory());
    var place =
        new Repeating(
            "check the data directory", scheduler, DIRECTORY_POLL, () -> pinned.poll(faults));
    var disk =
        new WatchedDisk(options.meters() == null ? pinned : new MeteredDisk(pinned, listener));
    var watch =
        new DiskWatchdog(
            scheduler,
            options.diskLimits(),
            disk,
            listener,
            hung -> {
              faults.accept(hung);
              onFatal.accept(hung); // the relay has no listener during startup
            });
    Duration slow = options.diskLimits().slow();
    var syncs = new SyncMonitor(disk, scheduler.clock(), slow, () -> disk.isStalledFor(slow));
    // Outermost, because waiting for a resource is no sign of a hung disk.
    var waiting = new WaitingDisk(new DescriptorReserve(syncs));
    var certificates =
        new Repeating(
            "check the certificate files",
            scheduler,
            CERTIFICATE_POLL,
            tls == null ? () -> {} : tls::poll);
    Runnable stopTasks =
        () -> {
          watch.close();
          place.close();
          certificates.close();
        };
    watch.start();
    place.startWithRecovery();
    if (tls != null) {
      certificates.startWithRecovery();
    }
    try {
      var node = NodeBootstrap.of(options, tls, waiting, faults, scheduler);
      var spec = node.spec(opener, scheduler, listener, onFatal, syncs, waiting);
      return open(options, spec, () -> close(stopTasks, afterClose));
    } catch (RuntimeException e) {
      stopTasks.run();
      throw e;
    }
  }

  private static StorageListener listener(DurableStoreOptions options) {
    return options.meters() == null
        ? options.listener()
        : StorageListener.all(List.of(new LogMeters(options.meters()), options.listener()));
  }

  private static void close(Runnable stopTasks, Runnable afterClose) {
    stopTasks.run();
    afterClose.run();
  }

  /** Forwards only the first failure, as {@link DurableStoreOptions#onFatal} requires. */
  private static final class FirstOnly implements Consumer<Throwable> {
    private final Consumer<? super Throwable> delegate;
    private final AtomicBoolean done = new AtomicBoolean();

    FirstOnly(Consumer<? super Throwable> delegate) {
      this.delegate = delegate;
    }

    @Override
    public void accept(Throwable cause) {
      if (done.compareAndSet(false, true)) {
        delegate.accept(cause);
      }
    }
  }

  private static DurableNode open(
      DurableStoreOptions options, LogContext spec, Runnable afterClose) {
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
      LogContext spec,
      Runnable afterClose,
      StateMachine state,
      ReplicatedLog log) {
    var storage = spec.storage();
    logger.info(
        "Opened {}: {}, storage identity {}, log entries {} to {}, {} buckets",
        options.dataDirectory(),
        spec.description(),
        storage.directory().identity().clusterId(),
        storage.log().firstIndex(),
        storage.log().lastIndex(),
        state.view().bucketNames().size());
    if (options.fsync() != Fsync.SYNC) {
      logger.warn(
          "Writes to {} are acknowledged before they are synced to disk and can be lost "
              + "in a power failure",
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
                afterClose)
            .supervised();
    return new DurableNode(
        store,
        log.cluster(),
        log::announce,
        spec.link()::close,
        log::clusterSize,
        log.serverLink());
  }
}
