package io.holdfast.raft;

import io.holdfast.kv.HoldfastException;
import io.holdfast.kv.InvalidArgumentException;
import io.holdfast.kv.log.MemberList;
import io.holdfast.raft.cluster.AddressBook;
import io.holdfast.raft.cluster.Birth;
import io.holdfast.raft.cluster.ClusterNode;
import io.holdfast.raft.cluster.JoinToken;
import io.holdfast.raft.cluster.Roster;
import io.holdfast.raft.engine.Member;
import io.holdfast.raft.storage.DataDirectory;
import io.holdfast.raft.storage.DataDirectory.Identity;
import io.holdfast.raft.storage.DirectoryRefusedException;
import io.holdfast.raft.storage.PeersFile;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The cluster identity of a data directory. The stored identity is authoritative, and the configuration must agree with it (guarantee G13). Thread-safe.
 * @param founders the initial voters, used if the log has no configuration
 * @param peers persists the member list across restarts
 * @param own the configured peer address, or null to use the member list
 */
record NodePlace(
    Member self,
    List<Member> founders,
    AddressBook book,
    PeersFile peers,
    @Nullable InetSocketAddress own) {
  private static final String NODE = "node-";

  /**
 * Returns the identity of a standalone store.
 */
  static Identity alone(Optional<Identity> found) {
    return new Identity(
        found.map(Identity::clusterId).orElseGet(() -> UUID.randomUUID().toString()), NODE + 1, 0);
  }

  /**
 * Returns the existing or new identity of a cluster node's directory.
 * @throws InvalidArgumentException if it is empty and the node is neither bootstrapping nor joining
 * @throws DirectoryRefusedException if it belongs to another node
 */
  static Identity expected(ClusterOptions options, Path directory, Optional<Identity> found) {
    JoinToken token = options.token();
    if (token != null) {
      Member self = token.self().member();
      var joining = new Identity(token.cluster(), NODE + self.number(), self.incarnation());
      if (found.isPresent() && !found.get().equals(joining)) {
        throw new DirectoryRefusedException(
            "%s belongs to node '%s', incarnation %d, of cluster '%s', and the join token is for '%s', incarnation %d, of cluster '%s': a node joins with an empty directory; move this one away"
                .formatted(
                    directory,
                    found.get().nodeId(),
                    found.get().incarnation(),
                    found.get().clusterId(),
                    joining.nodeId(),
                    joining.incarnation(),
                    joining.clusterId()));
      }
      return joining;
    }
    if (found.isPresent()) {
      return found.get();
    }
    if (!options.begins()) {
      throw new InvalidArgumentException(
          "%s holds no data of node '%s': a new cluster is begun by saying so at the first start of each of its nodes, and a node is added or healed by a join token; one that has lost its directory must not come back as it was, since it has forgotten for whom it voted"
              .formatted(directory, options.self()));
    }
    ClusterNode self = Roster.founding(options.nodes()).require(options.self());
    return new Identity(options.id(), NODE + self.member().number(), 0);
  }

  /**
 * Reads the identity of an open directory.
 * @throws DirectoryRefusedException if it does not match {@code options}
 */
  static NodePlace of(
      ClusterOptions options,
      DataDirectory directory,
      Consumer<? super HoldfastException> onFault) {
    Identity identity = directory.identity();
    var self = new Member(number(identity), Math.toIntExact(identity.incarnation()));
    var peers = new PeersFile(directory.folder(), directory.scope(onFault));
    Roster met =
        peers
            .read()
            .map(kept -> Roster.of(new MemberList(kept.version(), kept.text())))
            .orElse(null);
    Roster known = known(options, identity, met);
    if (known == null) {
      throw new DirectoryRefusedException(
          "%s belongs to cluster '%s', and the nodes %s are another one's: check the data directory's path, and start the node with the addresses that its cluster began with"
              .formatted(
                  directory.folder(),
                  identity.clusterId(),
                  String.join(", ", options.nodes().keySet())));
    }
    String name = known.node(self.number()).map(ClusterNode::name).orElse(options.self());
    if (!name.equals(options.self())) {
      throw new DirectoryRefusedException(
          "%s belongs to node '%s', and this node is '%s': check the data directory's path"
              .formatted(directory.folder(), name, options.self()));
    }
    // If the configured list has changed, take the voters from the log, or the node could elect itself.
    boolean first = known.version() == 0 && options.id().equals(identity.clusterId());
    List<Member> founders = first ? List.copyOf(known.members()) : List.of();
    return new NodePlace(
        self,
        founders,
        new AddressBook(options.nodes(), known),
        peers,
        options.nodes().get(options.self()));
  }

  /**
 * Returns the bootstrap state or, with a join token, the state to store once admitted.
 * @throws DirectoryRefusedException if the directory belongs to another cluster
 */
  Birth birth(ClusterOptions options, DataDirectory directory) {
    JoinToken token = options.token();
    if (token != null) {
      var joined = new Birth.Begun(token.birth());
      if (!directory.birth().isEmpty() && !directory.birth().equals(joined.text())) {
        throw new DirectoryRefusedException(
            "%s was not let in by this join token, and was used since: a node joins with an empty directory; move this one away"
                .formatted(directory.folder()));
      }
      return joined;
    }
    if (directory.birth().isEmpty()) {
      directory.born(awaited(directory).text());
    }
    Birth known = Birth.parse(directory.birth());
    // With a shorter list, the node could elect itself and accept writes while its peers wait.
    if (known instanceof Birth.Agreed agreed && !agreed.claims().keySet().equals(book.numbers())) {
      throw new DirectoryRefusedException(
          "%s is to begin a cluster of %d nodes, and the node was started with %d: start it with the list that it had at first"
              .formatted(directory.folder(), agreed.claims().size(), book.numbers().size()));
    }
    return known;
  }

  /**
 * A directory with data but no bootstrap state comes from an older build. It may only form a cluster with other such directories, never with empty ones.
 */
  private static Birth awaited(DataDirectory directory) {
    String place = directory.identity().clusterId() + (directory.member() ? "+data" : "");
    return new Birth.Awaited(place, directory.stamp());
  }

  /**
 * Returns the best known member list, or null if the configuration is for another cluster.
 */
  private static @Nullable Roster known(
      ClusterOptions options, Identity identity, @Nullable Roster met) {
    JoinToken token = options.token();
    if (token != null) {
      return met != null && met.version() > token.roster().version() ? met : token.roster();
    }
    boolean same = options.nodes().size() == 1 || options.id().equals(identity.clusterId());
    if (met != null) {
      return same || agree(options, met) ? met : null;
    }
    return same ? Roster.founding(options.nodes()) : null;
  }

  /**
 * Nodes move one at a time, so at least one configured peer must match the stored list.
 */
  private static boolean agree(ClusterOptions options, Roster met) {
    return Roster.founding(options.nodes()).nodes().stream()
        .filter(told -> !told.name().equals(options.self()))
        .anyMatch(
            told ->
                met.named(told.name())
                    .filter(known -> known.address().equals(told.address()))
                    .isPresent());
  }

  private static int number(Identity identity) {
    return Integer.parseInt(identity.nodeId().substring(NODE.length()));
  }
}
