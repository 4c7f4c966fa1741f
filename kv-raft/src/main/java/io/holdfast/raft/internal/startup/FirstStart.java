package io.holdfast.raft.internal.startup;

import io.holdfast.kv.UnavailableException;
import io.holdfast.raft.internal.cluster.Birth;
import io.holdfast.raft.internal.cluster.ClusterNode;
import io.holdfast.raft.internal.cluster.Roster;
import io.holdfast.raft.internal.link.Introduction;
import io.holdfast.raft.internal.link.LinkTls;
import io.holdfast.raft.internal.node.PeerView;
import io.holdfast.raft.internal.node.RestoredCluster;
import io.holdfast.raft.internal.options.ClusterOptions;
import io.holdfast.raft.internal.storage.DataDirectory;
import io.holdfast.raft.internal.storage.DirectoryRefusedException;
import io.holdfast.raft.internal.storage.Disk;
import io.holdfast.raft.internal.storage.VoteFile;
import java.nio.file.Path;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a node from serving as the only voter of a new cluster while a running cluster expects it
 * (guarantee G13). It decides before the store first serves, because the directory may later hold
 * the only copy of a write.
 *
 * <p>An unused directory with several configured nodes needs no check: founding takes all of them,
 * and a member of a running cluster never agrees.
 */
public final class FirstStart {
  /** The term that a restore or recovery writes. A store raises it before it serves. */
  private static final long RESTORED_TERM = 1;

  private final ClusterOptions cluster;
  private final @Nullable LinkTls tls;
  private final Path folder;

  private FirstStart(ClusterOptions cluster, @Nullable LinkTls tls, Path folder) {
    this.cluster = cluster;
    this.tls = tls;
    this.folder = folder;
  }

  /**
   * Returns at once unless the node is about to begin a cluster alone.
   *
   * @throws DirectoryRefusedException if a running cluster expects the node
   */
  public static void check(ClusterOptions cluster, @Nullable LinkTls tls, Path folder, Disk disk) {
    try {
      if (cluster.token() == null) {
        new FirstStart(cluster, tls, folder).check(disk);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new UnavailableException("interrupted while checking for a running cluster", e);
    }
  }

  private void check(Disk disk) throws InterruptedException {
    var identity = DataDirectory.identityAt(folder, disk).orElse(null);
    if (identity == null) {
      if (isAlone() && cluster.begins()) {
        checkUnused();
      }
    } else if (isAlone() || RestoredCluster.isOrigin(identity)) {
      try (var directory = DataDirectory.open(folder, identity, disk)) {
        if (isAlone() && Rejoining.isUnused(directory)) {
          checkUnused();
        } else if (RestoredCluster.isOrigin(identity) && !hasServed(directory)) {
          checkRestored();
          // Copies of one directory must not pass for one cluster.
          directory.born(new Birth.Begun(UUID.randomUUID().toString()).text());
        }
      }
    }
  }

  private boolean isAlone() {
    return cluster.nodes().size() == 1;
  }

  private static boolean hasServed(DataDirectory directory) {
    try (var vote = VoteFile.open(directory.voteFolder(), directory.scope(fault -> {}))) {
      return vote.read().term() > RESTORED_TERM;
    }
  }

  private void checkUnused() throws InterruptedException {
    String other = Callers.await(cluster, tls).expectingFirstNode();
    if (!other.isEmpty()) {
      throw new DirectoryRefusedException(
          ("cannot create a cluster in %s: the running cluster %s expects node '%s' at this address."
                  + " To rejoin it, run 'holdfast cluster heal %3$s' and start this node as that command"
                  + " prints; to create a new cluster, first stop all nodes of the old one")
              .formatted(folder, other, cluster.self()));
    }
  }

  /** One running node is enough: the others may be restarting while a supervisor retries. */
  private void checkRestored() throws InterruptedException {
    List<PeerView> views = expecting();
    if (!views.isEmpty()) {
      throw new DirectoryRefusedException(
          ("cannot start the restored or recovered data in %s: %s is running and expects node"
                  + " '%s'. Stop this node's supervisor. To keep that cluster's data, move this directory"
                  + " aside and run 'holdfast cluster heal %3$s'; to replace its data, first stop all of"
                  + " its nodes")
              .formatted(folder, views.get(0).describe(), cluster.self()));
    }
  }

  /** Returns the views of the running nodes whose member list has this node. */
  private List<PeerView> expecting() throws InterruptedException {
    List<PeerView> views = isAlone() ? Callers.await(cluster, tls).views() : askPeers();
    return views.stream().filter(view -> view.lists(cluster.self())).toList();
  }

  private List<PeerView> askPeers() {
    Roster configured = Roster.founding(cluster.nodes());
    ClusterNode self = configured.require(cluster.self());
    try (var link = Rejoining.outbound(cluster, tls, self.member(), configured, "none")) {
      var answers =
          configured.nodes().stream()
              .filter(node -> !node.equals(self))
              .map(node -> FirstInquiry.send(link, node.unresolved()))
              .toList();
      return answers.stream()
          .map(CompletableFuture::join)
          .flatMap(text -> Stream.ofNullable(PeerView.parse(Introduction.detailsIn(text))))
          .toList();
    }
  }
}
