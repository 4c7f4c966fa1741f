package io.holdfast.raft.internal.node;

import io.holdfast.kv.FencingToken;
import io.holdfast.raft.internal.cluster.ClusterNode;
import io.holdfast.raft.internal.cluster.Roster;
import io.holdfast.raft.internal.engine.Member;
import io.holdfast.raft.internal.options.ClusterOptions;
import io.holdfast.raft.internal.storage.DataDirectory;
import io.holdfast.raft.internal.storage.DirectoryRefusedException;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Lets a restored or recovered directory start with a full node list. It becomes the only voter,
 * and the other nodes join as if they had been healed. The directory ID's prefix records its
 * origin.
 */
public final class RestoredCluster {
  private static final String RESTORED = "restored-";
  private static final String RECOVERED = "recovered-";

  private RestoredCluster() {}

  public static String newRestoredId(FencingToken floor) {
    return newId(RESTORED, floor);
  }

  public static String newRecoveredId(FencingToken floor) {
    return newId(RECOVERED, floor);
  }

  /** The last part tells a client which of two restores grants the greater tokens. */
  private static String newId(String origin, FencingToken floor) {
    return origin + UUID.randomUUID() + "-" + floor.incarnation();
  }

  /**
   * Returns the initial member list, or null if the directory was neither restored nor recovered.
   */
  static @Nullable Roster roster(ClusterOptions options, DataDirectory.Identity identity) {
    String id = identity.clusterId();
    if (!isOrigin(identity)) {
      return null;
    }
    String first = options.nodes().firstKey();
    // Restoring a backup on every node would otherwise create several clusters.
    if (id.startsWith(RESTORED) && !options.self().equals(first)) {
      throw new DirectoryRefusedException(
          ("node '%s' cannot start from a restored backup: restore only on the first node, "
                  + "'%s', and start the others with empty directories and --new-cluster")
              .formatted(options.self(), first));
    }
    var nodes = new ArrayList<ClusterNode>();
    nodes.add(node(options.self(), new Member(1, 0), options.own()));
    options
        .nodes()
        .forEach((name, address) -> {
          if (!name.equals(options.self())) {
            nodes.add(node(name, new Member(nodes.size() + 1, 1), address));
          }
        });
    return new Roster(0, nodes.size() + 1, nodes);
  }

  /** Returns whether this is the directory that a restore or recovery has written. */
  public static boolean isOrigin(DataDirectory.Identity identity) {
    String id = identity.clusterId();
    return identity.equals(NodeIdentity.firstOf(id))
        && (id.startsWith(RESTORED) || id.startsWith(RECOVERED));
  }

  private static ClusterNode node(String name, Member member, InetSocketAddress address) {
    return new ClusterNode(name, member, address.getHostString(), address.getPort(), 0);
  }
}
