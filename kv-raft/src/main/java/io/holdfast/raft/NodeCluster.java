package io.holdfast.raft;

import io.holdfast.kv.cluster.ClusterControl;
import io.holdfast.kv.log.MemberList;
import io.holdfast.kv.time.Repeating;
import io.holdfast.raft.cluster.Birth;
import io.holdfast.raft.cluster.Cluster;
import io.holdfast.raft.cluster.ClusterLog;
import io.holdfast.raft.cluster.Roster;
import io.holdfast.raft.storage.DiskFullException;
import io.holdfast.raft.storage.PeersFile;
import java.time.Duration;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Persists member list changes and runs periodic membership maintenance for one node. Thread-safe.
 */
final class NodeCluster implements AutoCloseable {
  private static final Logger logger = LoggerFactory.getLogger(NodeCluster.class);
  private static final Duration LOOK = Duration.ofMillis(200);

  private final LogSpec spec;
  private final NodePlace place;
  private final Cluster cluster;
  private final Repeating looks;

  NodeCluster(LogSpec spec, NodePlace place, ClusterLog log) {
    this.spec = spec;
    this.place = place;
    this.cluster =
        new Cluster(
            spec.storage().directory().identity().clusterId(),
            () -> Birth.idIn(spec.storage().directory().birth()),
            place.book(),
            log,
            place.own());
    this.looks = new Repeating("run cluster maintenance", spec.scheduler(), LOOK, cluster::look);
  }

  void start() {
    looks.start();
  }

  void announce(String address) {
    cluster.announce(address);
  }

  int size() {
    return place.book().roster().nodes().size();
  }

  ClusterControl control() {
    return cluster;
  }

  /**
 * Handles a new member list, on the apply thread.
 */
  void learn(MemberList members) {
    Roster roster = Roster.of(members);
    if (place.book().learn(roster)) {
      logger.info("Cluster member list is now version {}: {}", roster.version(), roster.names());
      spec.scheduler().execute(this::keep);
    }
  }

  /**
 * Persists the latest list. Overlapping updates may write the same list twice.
 */
  private void keep() {
    Roster roster = place.book().roster();
    try {
      place.peers().write(new PeersFile.Peers(roster.version(), roster.text()));
    } catch (DiskFullException e) {
      logger.warn("Could not cache the member list on disk: {}", e.getMessage());
    }
  }

  void answer(byte[] question, Consumer<byte[]> to) {
    cluster.desk().answer(question, to);
  }

  @Override
  public void close() {
    looks.close();
    cluster.close();
  }
}
