package io.holdfast.node.internal;

import io.holdfast.kv.cluster.ClusterStatus;
import io.holdfast.kv.internal.MeterSet;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.MeterRegistry;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * Publishes one node's view of its cluster. A standalone node is a leader without peers, so the
 * same alerts apply. Updated by one thread at a time; gauges read an immutable snapshot.
 */
public final class ClusterMeters implements AutoCloseable {
  private record Reading(
      boolean hasLeader, boolean isLeader, long term, long peers, long peersUp, long lag) {}

  private final MeterSet meters;
  private final @Nullable String self;
  private final Counter leaderChanges;
  private volatile Reading reading;
  private long leaderTerm;

  /** Registers the meters of the node named {@code self}, which is null for a standalone node. */
  public ClusterMeters(MeterRegistry registry, @Nullable String self) {
    this.meters = new MeterSet(registry);
    this.self = self;
    this.reading = new Reading(self == null, self == null, 0, 0, 0, 0);
    this.leaderChanges =
        meters.counter("holdfast.cluster.leader.changes", "Elections seen after the first");
    gauge("has.leader", "1 while this node can reach a leader", now -> now.hasLeader() ? 1 : 0);
    gauge("is.leader", "1 while this node is the leader", now -> now.isLeader() ? 1 : 0);
    gauge("term", "Current Raft term", Reading::term);
    gauge("peers", "Other members of the cluster", Reading::peers);
    gauge("peers.up", "Other members that respond", Reading::peersUp);
    gauge(
        "replication.lag",
        "Log entries that the leader has applied and this node has not",
        Reading::lag);
  }

  private void gauge(String name, String description, ToLongFunction<Reading> value) {
    meters.gauge("holdfast.cluster." + name, description, () -> value.applyAsLong(reading));
  }

  /** Records the latest status. */
  public void update(ClusterStatus status) {
    long peers = 0;
    long peersUp = 0;
    long applied = 0;
    for (var node : status.nodes()) {
      if (node.name().equals(self)) {
        applied = node.applied();
      } else {
        peers++;
        peersUp += node.answers() ? 1 : 0;
      }
    }
    var leader = status.leader().orElse(null);
    if (leader != null && status.term() > leaderTerm) {
      if (leaderTerm != 0) {
        leaderChanges.increment();
      }
      leaderTerm = status.term();
    }
    reading =
        new Reading(
            leader != null,
            leader != null && leader.name().equals(self),
            status.term(),
            peers,
            peersUp,
            leader == null ? 0 : Math.max(0, leader.applied() - applied));
  }

  @Override
  public void close() {
    meters.removeGauges();
  }
}
