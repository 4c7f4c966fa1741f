package io.holdfast.raft.internal.store;

import io.holdfast.kv.Capabilities.Durability;
import io.holdfast.kv.HoldfastException;
import io.holdfast.kv.time.Scheduler;
import io.holdfast.raft.internal.cluster.Birth;
import io.holdfast.raft.internal.cluster.ClusterNode;
import io.holdfast.raft.internal.cluster.Founding;
import io.holdfast.raft.internal.cluster.JoinToken;
import io.holdfast.raft.internal.cluster.Joining;
import io.holdfast.raft.internal.disk.FaultRelay;
import io.holdfast.raft.internal.disk.NodeStorage;
import io.holdfast.raft.internal.disk.SyncMonitor;
import io.holdfast.raft.internal.disk.WaitingDisk;
import io.holdfast.raft.internal.engine.ConsensusGroup;
import io.holdfast.raft.internal.engine.GroupSettings;
import io.holdfast.raft.internal.engine.Member;
import io.holdfast.raft.internal.engine.jraft.ServiceFiles;
import io.holdfast.raft.internal.link.LinkTls;
import io.holdfast.raft.internal.link.NoPeers;
import io.holdfast.raft.internal.link.PeerLink;
import io.holdfast.raft.internal.listener.StorageListener;
import io.holdfast.raft.internal.node.AddressSharingLink;
import io.holdfast.raft.internal.node.LogContext;
import io.holdfast.raft.internal.node.NodeIdentity;
import io.holdfast.raft.internal.node.PeerPort;
import io.holdfast.raft.internal.options.ClusterOptions;
import io.holdfast.raft.internal.options.DurableStoreOptions;
import io.holdfast.raft.internal.startup.FirstStart;
import io.holdfast.raft.internal.startup.MemberCheck;
import io.holdfast.raft.internal.startup.MoveCheck;
import io.holdfast.raft.internal.startup.PeerLinks;
import io.holdfast.raft.internal.startup.PeerListenAddress;
import io.holdfast.raft.internal.startup.Rejoining;
import io.holdfast.raft.internal.storage.DataDirectory;
import io.holdfast.raft.internal.storage.DirectoryRefusedException;
import io.holdfast.raft.internal.storage.Disk;
import io.holdfast.raft.internal.storage.Fsync;
import io.holdfast.raft.internal.storage.StorageFaultException;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Opens what the log depends on: data directory, cluster identity, peer transport and storage.
 * Confined to the opening thread.
 */
final class NodeBootstrap {
  private final DurableStoreOptions options;
  private final FaultRelay faults;
  private final @Nullable NodeIdentity place;
  private final Member self;
  private final PeerLink link;
  private final @Nullable PeerPort port;
  private final NodeStorage storage;

  private NodeBootstrap(
      DurableStoreOptions options,
      FaultRelay faults,
      @Nullable NodeIdentity place,
      Member self,
      PeerLink link,
      @Nullable PeerPort port,
      NodeStorage storage) {
    this.options = options;
    this.faults = faults;
    this.place = place;
    this.self = self;
    this.link = link;
    this.port = port;
    this.storage = storage;
  }

  /** Opens the components in order, closing earlier ones on failure. */
  static NodeBootstrap of(
      DurableStoreOptions options,
      @Nullable LinkTls tls,
      Disk disk,
      FaultRelay faults,
      Scheduler scheduler) {
    ClusterOptions cluster = options.cluster();
    if (cluster != null) {
      ServiceFiles.check(cluster.token() != null || cluster.nodes().size() > 1);
      FirstStart.check(cluster, tls, options.dataDirectory(), disk);
      Rejoining.attempt(cluster, tls, options.dataDirectory(), disk, options.openWait());
    }
    var found = DataDirectory.identityAt(options.dataDirectory(), disk);
    var expected =
        cluster == null
            ? NodeIdentity.standalone(found)
            : NodeIdentity.expected(cluster, options.dataDirectory(), found);
    var directory = DataDirectory.open(options.dataDirectory(), expected, disk);
    PeerLink link = new NoPeers();
    try {
      NodeIdentity place = null;
      PeerPort port = null;
      if (cluster != null) {
        place = NodeIdentity.of(cluster, directory, faults);
        Birth birth = place.birth(cluster, directory);
        InetSocketAddress own = cluster.own();
        var node =
            new ClusterNode(cluster.self(), place.self(), own.getHostString(), own.getPort(), 0);
        MoveCheck.check(cluster, tls, node, place.book().roster(), directory);
        // Report faults on the scheduler, because stopping the node shuts down the transport
        // threads.
        var founding =
            new Founding(
                place.self().number(),
                place.book().numbers(),
                birth,
                text -> persistBootstrapState(directory, text, faults),
                reason -> scheduler.execute(() -> faults.accept(reason)));
        var check = new MemberCheck(founding, place, directory, cluster, tls, faults);
        InetSocketAddress listen = PeerListenAddress.of(cluster);
        port =
            new PeerPort(
                node, PeerLinks.open(cluster, tls, place.self(), listen, place.book(), check));
        link = new AddressSharingLink(port.link(), node, place.book());
        JoinToken token = cluster.token();
        // Persist the cluster ID only after the cluster has admitted this directory.
        if (token != null && !directory.birth().equals(birth.text())) {
          Joining.await(link, token, directory.stamp(), options.openWait());
          directory.born(birth.text());
        }
      }
      var storage = NodeStorage.open(directory, options.fsync(), faults);
      if (cluster == null) {
        rejectEmptyClusterDirectory(storage);
      } else {
        recordList(cluster, storage, faults);
      }
      var self = place == null ? new Member(1, 0) : place.self();
      return new NodeBootstrap(options, faults, place, self, link, port, storage);
    } catch (RuntimeException e) {
      link.close();
      directory.close();
      throw e;
    }
  }

  private static void recordList(ClusterOptions cluster, NodeStorage storage, FaultRelay faults) {
    try {
      NodeIdentity.recordList(cluster, storage.directory(), faults);
    } catch (RuntimeException e) {
      storage.close();
      throw e;
    }
  }

  /**
   * Prevents an empty cluster directory from opening standalone, since it could later bring its own
   * writes into the cluster (guarantee G13).
   */
  private static void rejectEmptyClusterDirectory(NodeStorage storage) {
    DataDirectory directory = storage.directory();
    boolean ofCluster = !directory.birth().isEmpty() || directory.identity().incarnation() > 0;
    if (ofCluster && storage.log().lastIndex() == 0 && storage.snapshots().latest().isEmpty()) {
      storage.close();
      throw new DirectoryRefusedException(
          ("%s was created for a cluster node and cannot be opened standalone: start it as"
                  + " that node, or use another directory")
              .formatted(directory.folder()));
    }
  }

  /** Persists the bootstrap state, stopping the node on failure (guarantee G16). */
  private static void persistBootstrapState(
      DataDirectory directory, String text, Consumer<? super HoldfastException> faults) {
    try {
      directory.born(text);
    } catch (StorageFaultException e) {
      faults.accept(e);
      throw e;
    }
  }

  LogContext spec(
      ConsensusGroup.Opener opener,
      Scheduler scheduler,
      StorageListener listener,
      Consumer<? super Throwable> onFatal,
      SyncMonitor syncs,
      WaitingDisk disk) {
    var settings = options.log();
    var group =
        new GroupSettings(
            // Two nodes of one cluster may live in one JVM.
            "holdfast-" + storage.directory().identity().clusterId(),
            self,
            place == null ? List.of(self) : place.founders(),
            settings.electionTimeout(),
            options.maxCommandBytes() + options.batches().batchBytes());
    return new LogContext(
        group,
        place,
        storage,
        syncs,
        disk,
        faults,
        options.fsync() == Fsync.SYNC ? Durability.SYNCED : Durability.RELAXED,
        settings,
        link,
        port,
        opener,
        scheduler,
        listener,
        onFatal);
  }
}
