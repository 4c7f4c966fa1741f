package io.holdfast.raft.internal.options;

import io.holdfast.kv.InvalidArgumentException;
import io.holdfast.kv.internal.text.DurationText;
import io.holdfast.raft.PeerTls;
import io.holdfast.raft.internal.cluster.ClusterNode;
import io.holdfast.raft.internal.cluster.JoinToken;
import io.holdfast.raft.internal.cluster.Roster;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Collections;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The cluster settings of one node. Immutable.
 *
 * <p>A node that has lost its data must not rejoin under its old identity, because it could vote
 * twice in one Raft term. An empty directory is therefore accepted only with {@link #begins} or a
 * {@link #token}.
 *
 * @param self this node's name
 * @param nodes the initial or current peer addresses by node name. A single entry turns a
 *     standalone store into a cluster that can grow. May be empty with a token
 * @param begins whether to bootstrap a new cluster; set only on the first start
 * @param token the join token, or null for an existing member
 * @param tls the TLS settings for peer connections, or null for plaintext
 * @param electionTimeout how long followers wait for a heartbeat before starting an election, from
 *     100 ms to 1 minute
 */
public record ClusterOptions(
    String self,
    SortedMap<String, InetSocketAddress> nodes,
    boolean begins,
    @Nullable JoinToken token,
    @Nullable PeerTls tls,
    Duration electionTimeout) {
  private static final Duration ELECTION_TIMEOUT = LogSettings.DEFAULT.electionTimeout();

  /** The directory IDs of all initial members must fit in the handshake. */
  private static final int MAX_FOUNDERS = 9;

  private static final Duration MIN_DURATION = Duration.ofMillis(100);
  private static final Duration MAX_DURATION = Duration.ofMinutes(1);

  /**
   * Validates the options.
   *
   * @throws InvalidArgumentException if a name, address or timeout is invalid
   */
  public ClusterOptions {
    nodes = Collections.unmodifiableSortedMap(new TreeMap<>(nodes));
    ClusterNode.checkName(self);
    var _ = Roster.founding(nodes); // rejects duplicate addresses
    if (token == null ? !nodes.containsKey(self) : !token.self().name().equals(self)) {
      throw new InvalidArgumentException(
          token == null
              ? "node '%s' is not among the cluster's nodes (%s): use one of those names"
                  .formatted(self, String.join(", ", nodes.keySet()))
              : ("this node is '%s', but the join token is for '%s': use that name or this "
                      + "node's own token")
                  .formatted(self, token.self().name()));
    }
    if (begins && nodes.size() > MAX_FOUNDERS) {
      throw new InvalidArgumentException(
          ("a new cluster can have at most %s nodes, got %s: add the others once it is "
                  + "running")
              .formatted(MAX_FOUNDERS, nodes.size()));
    }
    if (electionTimeout.compareTo(MIN_DURATION) < 0
        || electionTimeout.compareTo(MAX_DURATION) > 0) {
      throw new InvalidArgumentException(
          "election timeout must be between 100 ms and 1 min, got "
              + DurationText.display(electionTimeout));
    }
  }

  /**
   * Creates options with the default election timeout.
   *
   * @param self this node's name
   * @param nodes the peer addresses by name, including this node
   * @return the options
   */
  public static ClusterOptions of(String self, Map<String, InetSocketAddress> nodes) {
    return new ClusterOptions(self, new TreeMap<>(nodes), false, null, null, ELECTION_TIMEOUT);
  }

  /**
   * Creates options for joining an existing cluster.
   *
   * @param self this node's name
   * @param token the token from {@code cluster add} or {@code cluster heal}
   * @return the options
   * @throws InvalidArgumentException if the token is malformed or is for another node
   */
  public static ClusterOptions join(String self, String token) {
    return new ClusterOptions(
        self, new TreeMap<>(), false, JoinToken.parse(token), null, ELECTION_TIMEOUT);
  }

  /**
   * Replaces the peer addresses.
   *
   * @param addresses the addresses by name, including this node
   * @return a copy with the new setting
   */
  public ClusterOptions knowing(Map<String, InetSocketAddress> addresses) {
    return new ClusterOptions(self, new TreeMap<>(addresses), begins, token, tls, electionTimeout);
  }

  /**
   * Returns a copy that lets an empty directory bootstrap a new cluster, or rejoin one that has
   * healed this node. It has no effect on a member's directory.
   */
  public ClusterOptions begin() {
    return new ClusterOptions(self, nodes, true, token, tls, electionTimeout);
  }

  /**
   * Enables TLS between peers. All nodes must enable it.
   *
   * @param files the certificates and key
   * @return a copy with the new setting
   */
  public ClusterOptions tls(PeerTls files) {
    return new ClusterOptions(self, nodes, begins, token, files, electionTimeout);
  }

  /**
   * Sets the Raft election timeout.
   *
   * @param time from 100 ms to 1 minute
   * @return a copy with the new setting
   */
  public ClusterOptions electionTimeout(Duration time) {
    return new ClusterOptions(self, nodes, begins, token, tls, time);
  }

  /** Returns this node's configured peer address, without resolving it. */
  public InetSocketAddress own() {
    InetSocketAddress told = nodes.get(self);
    if (told != null) {
      return told;
    }
    if (token == null) {
      throw new IllegalStateException("neither an address nor a join token is configured: " + this);
    }
    return token.self().unresolved();
  }
}
