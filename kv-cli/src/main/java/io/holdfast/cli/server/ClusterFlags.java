package io.holdfast.cli.server;

import io.holdfast.cli.config.ClusterKeys;
import io.holdfast.cli.support.DurationConverter;
import io.holdfast.kv.InvalidArgumentException;
import io.holdfast.node.HoldfastNode;
import io.holdfast.raft.PeerTls;
import java.nio.file.Path;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** Cluster options. Each flag overrides the corresponding setting in the configuration file. */
final class ClusterFlags {
  @Option(names = "--node", paramLabel = "NAME", description = "Name of this node in its cluster.")
  private @Nullable String node;

  @Option(
      names = "--cluster",
      paramLabel = "NAME=HOST:PORT,...",
      description =
          "Peer addresses of all nodes, including this one; must be the same on every"
              + " node. List only this node to turn a standalone server into a cluster that"
              + " others can join.")
  private @Nullable String nodes;

  @Option(
      names = "--new-cluster",
      description =
          "Let an empty directory bootstrap a new cluster, or rejoin after 'cluster heal'."
              + " Safe to repeat on later starts.")
  private boolean bootstrap;

  @Option(
      names = "--join",
      paramLabel = "TOKEN",
      description =
          "Join a cluster with an empty directory, using the token from 'cluster add' or"
              + " 'cluster heal'. Safe to repeat on later starts.")
  private @Nullable String token;

  @Option(
      names = "--cluster-tls-cert",
      paramLabel = "FILE",
      description =
          "PEM certificate chain for TLS between nodes, with the node's name as a DNS"
              + " name. Requires --cluster-tls-key and --cluster-tls-ca, on every node.")
  private @Nullable Path certificate;

  @Option(
      names = "--cluster-tls-key",
      paramLabel = "FILE",
      description = "Private key of the node's certificate, in PEM format.")
  private @Nullable Path key;

  @Option(
      names = "--cluster-tls-ca",
      paramLabel = "FILE",
      description = "CA certificates that sign the nodes' certificates, in PEM format.")
  private @Nullable Path authorities;

  @Option(
      names = "--client-advertise",
      paramLabel = "HOST:PORT",
      description =
          "Address of this node that is advertised to clients for failover (default: the"
              + " listen address).")
  private @Nullable String advertise;

  @Option(
      names = "--election-timeout",
      paramLabel = "DURATION",
      converter = DurationConverter.class,
      description =
          "How long followers wait for a silent leader before an election, 100ms to 1m;"
              + " must be the same on every node. Raise it for slow disks or distant nodes"
              + " (default: 1500ms).")
  private @Nullable Duration electionTimeout;

  @Nullable PeerTls tls(@Nullable PeerTls file) {
    if (certificate == null && key == null && authorities == null) {
      return file;
    }
    if (certificate == null || key == null || authorities == null) {
      throw new InvalidArgumentException(
          "TLS between nodes requires all of --cluster-tls-cert, --cluster-tls-key and"
              + " --cluster-tls-ca");
    }
    return new PeerTls(authorities, certificate, key);
  }

  void apply(ClusterKeys file, HoldfastNode.Builder builder) {
    String own = node == null ? file.node() : node;
    if (own != null) {
      builder.node(own);
    }
    if (bootstrap) {
      builder.newCluster();
    }
    if (token != null) {
      builder.join(token);
    }
    String advertised = advertise == null ? file.advertise() : advertise;
    if (advertised != null) {
      builder.clientAdvertise(advertised);
    }
    PeerTls tls = tls(file.tls());
    if (tls != null) {
      builder.peerTls(tls);
    }
    Duration election = electionTimeout == null ? file.electionTimeout() : electionTimeout;
    if (election != null) {
      builder.electionTimeout(election);
    }
    builder.cluster(nodes == null ? file.nodes() : ClusterKeys.nodes(nodes));
  }
}
