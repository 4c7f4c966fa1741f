package io.holdfast.raft.internal.startup;

import io.holdfast.kv.internal.logging.Log;
import io.holdfast.raft.internal.cluster.AddressBook;
import io.holdfast.raft.internal.cluster.Birth;
import io.holdfast.raft.internal.cluster.ClusterNode;
import io.holdfast.raft.internal.cluster.JoinToken;
import io.holdfast.raft.internal.cluster.Joining;
import io.holdfast.raft.internal.cluster.Roster;
import io.holdfast.raft.internal.engine.Member;
import io.holdfast.raft.internal.link.Belonging;
import io.holdfast.raft.internal.link.LinkTls;
import io.holdfast.raft.internal.link.NettyLink;
import io.holdfast.raft.internal.node.NodeIdentity;
import io.holdfast.raft.internal.options.ClusterOptions;
import io.holdfast.raft.internal.storage.DataDirectory;
import io.holdfast.raft.internal.storage.Disk;
import io.holdfast.raft.internal.storage.PeersFile;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Lets a healed node join without a change to its configuration. Before it bootstraps, a node asks
 * its peers whether their cluster is waiting for it, and gets its join token from them. The cluster
 * still admits only one directory for each heal (guarantee G13).
 */
public final class Rejoining {
  private static final Log logger = Log.of(Rejoining.class);

  private Rejoining() {}

  /** Returns the join token for the sender of an inquiry, or an empty string if it has none. */
  public static String answer(String inquiry, DataDirectory directory, Roster roster) {
    String cluster = Birth.idIn(directory.birth());
    if (cluster.isEmpty() || roster.version() == 0) {
      return "";
    }
    for (ClusterNode node : roster.nodes()) {
      // A directory may have been admitted just before a crash.
      boolean expected =
          node.claim() == 0
              ? inquiry.startsWith(prefix(node))
              : inquiry.equals(prefix(node) + node.claim());
      if (expected && node.member().incarnation() > 0) {
        return new JoinToken(
                directory.identity().clusterId(), cluster, node.member().number(), roster)
            .text();
      }
    }
    return "";
  }

  private static String prefix(ClusterNode node) {
    return "join " + node.name() + " " + node.address() + " ";
  }

  /**
   * Makes a directory that has never taken part in Raft a member, if a cluster is waiting for it.
   * Its identity changes in one step, after the cluster has admitted it.
   */
  public static void attempt(
      ClusterOptions cluster, @Nullable LinkTls tls, Path folder, Disk disk, Duration timeout) {
    JoinToken given = cluster.token();
    var found = DataDirectory.identityAt(folder, disk);
    if (given == null ? !inquires(cluster) : found.isEmpty()) {
      return;
    }
    var identity = found.orElseGet(() -> NodeIdentity.expected(cluster, folder, found));
    try (var directory = DataDirectory.open(folder, identity, disk)) {
      if (isUnused(directory)) {
        JoinToken token = given == null ? inquire(cluster, tls, directory.stamp()) : given;
        if (token != null) {
          join(cluster, tls, directory, token, timeout);
        }
      }
    }
  }

  /** Returns whether a node with these options asks its peers for a join token. */
  static boolean inquires(ClusterOptions cluster) {
    return cluster.token() == null && cluster.begins() && cluster.nodes().size() > 1;
  }

  static boolean isUnused(DataDirectory directory) {
    return directory.birth().isEmpty()
        ? !directory.member()
        : Birth.parse(directory.birth()) instanceof Birth.Awaited awaited
            && awaited.place().equals(directory.identity().clusterId());
  }

  static @Nullable JoinToken inquire(ClusterOptions cluster, @Nullable LinkTls tls, long claim) {
    Roster configured = Roster.founding(cluster.nodes());
    ClusterNode self = configured.require(cluster.self());
    try (var link = outbound(cluster, tls, self.member(), configured, "none")) {
      var answers =
          configured.nodes().stream()
              .filter(node -> !node.equals(self))
              .map(node -> link.inquire(node.unresolved(), prefix(self) + claim))
              .toList();
      return answers.stream()
          .map(CompletableFuture::join)
          .filter(text -> !text.isEmpty())
          .map(JoinToken::parse)
          .max(Comparator.comparingLong(token -> token.roster().version()))
          .orElse(null);
    }
  }

  private static void join(
      ClusterOptions cluster,
      @Nullable LinkTls tls,
      DataDirectory directory,
      JoinToken token,
      Duration timeout) {
    logger.info("Joining cluster {} as node {}", token.birth(), cluster.self());
    String birth = new Birth.Begun(token.birth()).text();
    Roster roster = token.roster();
    try (var link = outbound(cluster, tls, token.self().member(), roster, birth)) {
      Joining.await(link, token, directory.stamp(), timeout);
    }
    new PeersFile(directory.folder(), directory.scope(fault -> {}))
        .write(new PeersFile.Peers(roster.version(), roster.text()));
    directory.reassign(NodeIdentity.joining(token), birth);
  }

  /** Opens a temporary transport that leaves the node's peer port free. */
  static NettyLink outbound(
      ClusterOptions cluster, @Nullable LinkTls tls, Member self, Roster roster, String birth) {
    return PeerLinks.open(
        cluster,
        tls,
        self,
        new InetSocketAddress(InetAddress.getLoopbackAddress(), 0),
        new AddressBook(cluster.nodes(), roster),
        Belonging.to(birth));
  }
}
