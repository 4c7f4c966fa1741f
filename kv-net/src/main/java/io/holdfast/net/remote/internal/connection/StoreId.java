package io.holdfast.net.remote.internal.connection;

import io.holdfast.net.internal.wire.InfoReply;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Identifies the store behind a server. Immutable.
 *
 * @param cluster the cluster's ID, {@link InfoReply#STANDALONE}, or empty if unknown
 * @param directory the data directory's ID; empty in memory and on NATS
 */
record StoreId(String cluster, String directory) {
  static final StoreId UNKNOWN = new StoreId("", "");
  static final StoreId NATS = new StoreId("nats", "");

  /** Ends with the incarnation of the token floor, except after a restore by release 0.12.0. */
  private static final Pattern RESTORE =
      Pattern.compile("(?:restored|recovered)-[0-9a-f-]{36}-(\\d{1,18})");

  boolean isKnown() {
    return !cluster.isEmpty();
  }

  /** Returns whether the store outlives its server's process, and can be recognized. */
  boolean isDurable() {
    return isKnown() && !directory.isEmpty();
  }

  /** Returns whether {@code restore} or {@code recover} has made it, so that its tokens are new. */
  boolean isRestored() {
    return directory.startsWith("restored-") || directory.startsWith("recovered-");
  }

  /**
   * Returns whether both are restores or recoveries, and this one is known to grant lower tokens.
   */
  boolean isEarlierRestoreThan(StoreId other) {
    Matcher own = RESTORE.matcher(directory);
    Matcher others = RESTORE.matcher(other.directory);
    return own.matches()
        && others.matches()
        && Long.parseLong(own.group(1)) < Long.parseLong(others.group(1));
  }

  /** Returns whether these are two durable stores. */
  boolean differsFrom(StoreId other) {
    if (!isDurable() || !other.isDurable()) {
      return false;
    }
    // A standalone server keeps its directory's ID when it becomes a cluster.
    if (isStandalone() || other.isStandalone()) {
      return !directory.equals(other.directory);
    }
    // Clusters that were founded on the same addresses have the same directory ID.
    return !cluster.equals(other.cluster);
  }

  /** Returns whether these are two stores of Holdfast, of which at least one is durable. */
  boolean conflictsWith(StoreId other) {
    return differsFrom(other)
        || (isDurable() && other.isInMemory())
        || (isInMemory() && other.isDurable());
  }

  /** A server in memory has no directory, and is a new store at each start. */
  boolean isInMemory() {
    return isStandalone() && directory.isEmpty();
  }

  /** Returns whether nothing suggests two stores. */
  boolean matches(StoreId other) {
    return cluster.equals(other.cluster) && (!isStandalone() || directory.equals(other.directory));
  }

  boolean isDurableStandalone() {
    return isStandalone() && isDurable();
  }

  private boolean isStandalone() {
    return cluster.equals(InfoReply.STANDALONE);
  }

  String describe() {
    if (!isDurable()) {
      return equals(NATS) ? "a NATS store" : "a store in memory";
    }
    return isStandalone() ? "standalone store " + directory : "cluster " + cluster;
  }
}
