package io.holdfast.cli.faults;

import static io.holdfast.cli.faults.FaultCluster.NODES;
import static io.holdfast.cli.faults.FaultCluster.SPARE;

import io.holdfast.cli.faults.Fault.Injected;
import io.nats.client.Connection;
import io.nats.client.KeyValue;
import io.nats.client.api.KeyValueConfiguration;
import java.io.IOException;
import java.util.List;

/**
 * Membership changes that the node {@code down} misses. It must then serve with an outdated member
 * list. Healing restores the three usual members. Stateless.
 */
final class MembershipFaults {
  private static final String BUCKET = "compaction";
  private static final int VALUE_BYTES = 900_000;

  /** Enough for two snapshots, after which the log before the first is gone. */
  private static final int VALUES = 160;

  private MembershipFaults() {}

  /** A new node leads, and has compacted the entry that added it. */
  static Injected add(FaultCluster cluster, int down) throws IOException, InterruptedException {
    int other = next(down);
    cluster.node(down).kill();
    cluster.add(SPARE, other);
    compactLog(cluster, other);
    cluster.transferTo(SPARE);
    return () -> {
      catchUp(cluster, down);
      cluster.remove(SPARE, other);
    };
  }

  /** One node is replaced and the other fails, which leaves only the new one to be elected. */
  static Injected remove(FaultCluster cluster, int down) throws IOException, InterruptedException {
    int removed = next(down);
    int failed = next(removed);
    cluster.node(down).kill();
    cluster.add(SPARE, failed);
    cluster.remove(removed, failed);
    return () -> {
      cluster.node(failed).kill();
      try {
        catchUp(cluster, down);
      } finally {
        cluster.start(failed);
        cluster.add(removed, SPARE);
        cluster.remove(SPARE, failed);
      }
    };
  }

  /** A node leads from another address, and has compacted the entry that moved it. */
  static Injected move(FaultCluster cluster, int down) throws IOException, InterruptedException {
    int moving = next(down);
    int other = next(moving);
    cluster.node(down).kill();
    cluster.move(moving, other);
    compactLog(cluster, other);
    cluster.transferTo(moving);
    return () -> {
      catchUp(cluster, down);
      cluster.move(moving, other);
    };
  }

  private static int next(int node) {
    return 1 + node % NODES;
  }

  /** Starts a node and waits until it serves a linearizable read. */
  private static void catchUp(FaultCluster cluster, int node)
      throws IOException, InterruptedException {
    cluster.start(node);
    Connection connection = JnatsCalls.connect(List.of(cluster.url(node)));
    try {
      var _ =
          Insist.on("reading at n" + node, () -> connection.keyValueManagement().getBucketNames());
    } finally {
      connection.close();
    }
  }

  private static void compactLog(FaultCluster cluster, int at)
      throws IOException, InterruptedException {
    Connection connection = JnatsCalls.connect(List.of(cluster.url(at)));
    try {
      var config = KeyValueConfiguration.builder().name(BUCKET).build();
      KeyValue bucket =
          Insist.on(
              "creating a bucket",
              () -> {
                connection.keyValueManagement().create(config);
                return JnatsCalls.bucket(connection, BUCKET);
              });
      var value = new byte[VALUE_BYTES];
      for (int i = 0; i < VALUES; i++) {
        var _ = Insist.on("filling the log", () -> bucket.put("k", value));
      }
    } finally {
      connection.close();
    }
  }
}
