package io.holdfast.net.remote.internal.connection;

import io.holdfast.net.extension.InfoReply;

/**
 * Identifies the store behind a server. Immutable.
 *
 * @param cluster the cluster's ID, {@link InfoReply#STANDALONE}, or empty if unknown
 * @param directory the data directory's ID; empty in memory, and before version 0.9.0
 */
record StoreId(String cluster, String directory) {
  static final StoreId UNKNOWN = new StoreId("", "");
  static final StoreId NATS = new StoreId("nats", "");

  boolean isKnown() {
    return !cluster.isEmpty();
  }

  /** Returns whether these are certainly two stores. */
  boolean differsFrom(StoreId other) {
    if (!isKnown()
        || !other.isKnown()
        || cluster.equals(NATS.cluster)
        || other.cluster.equals(NATS.cluster)) {
      return false;
    }
    // A standalone server keeps its directory's ID when it becomes a cluster.
    if (isStandalone() || other.isStandalone()) {
      return !directory.isEmpty()
          && !other.directory.isEmpty()
          && !directory.equals(other.directory);
    }
    // Clusters that were founded on the same addresses have the same directory ID.
    return !cluster.equals(other.cluster);
  }

  /** Returns whether nothing suggests two stores. */
  boolean matches(StoreId other) {
    return cluster.equals(other.cluster) && (!isStandalone() || directory.equals(other.directory));
  }

  /** A server in memory has no directory, and is a new store at each start. */
  boolean isDurableStandalone() {
    return isStandalone() && !directory.isEmpty();
  }

  private boolean isStandalone() {
    return cluster.equals(InfoReply.STANDALONE);
  }

  String describe() {
    return isStandalone() ? "standalone store " + directory : "cluster " + cluster;
  }
}
