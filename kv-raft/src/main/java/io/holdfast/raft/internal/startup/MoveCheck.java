package io.holdfast.raft.internal.startup;

import io.holdfast.raft.internal.cluster.ClusterNode;
import io.holdfast.raft.internal.cluster.Roster;
import io.holdfast.raft.internal.link.Introduction;
import io.holdfast.raft.internal.link.LinkTls;
import io.holdfast.raft.internal.node.TwinCheck;
import io.holdfast.raft.internal.options.ClusterOptions;
import io.holdfast.raft.internal.storage.DataDirectory;
import io.holdfast.raft.internal.storage.DirectoryRefusedException;
import org.jspecify.annotations.Nullable;

/** Keeps a copy of a running node from passing for a node that has moved (guarantee G13). */
public final class MoveCheck {
  private MoveCheck() {}

  /**
   * Asks the stored address of a node that has peers and a new address. Call before the peer port
   * opens, since the two addresses may be names of the same port.
   *
   * @throws DirectoryRefusedException if the node is running there
   */
  public static void check(
      ClusterOptions cluster,
      @Nullable LinkTls tls,
      ClusterNode self,
      Roster stored,
      DataDirectory directory) {
    ClusterNode previous = TwinCheck.listedElsewhere(self, stored);
    if (previous == null || stored.nodes().size() == 1) {
      return;
    }
    Introduction found;
    try (var link = Rejoining.outbound(cluster, tls, self.member(), stored, "none")) {
      found = Introduction.parse(FirstInquiry.send(link, previous.unresolved()).join());
    }
    if (found != null
        && found.cluster().equals(directory.birth())
        && found.node().equals(self.member().endpoint().toString())) {
      throw new DirectoryRefusedException(
          ("cannot start %s at %s: it is a copy of node '%s', which is running at %s. Stop this"
                  + " copy's supervisor. For a separate store, such as staging, run 'holdfast recover"
                  + " --data %1$s' and list none of the original's addresses; to move the node, stop it"
                  + " and copy its directory again")
              .formatted(directory.folder(), self.address(), self.name(), previous.address()));
    }
  }
}
