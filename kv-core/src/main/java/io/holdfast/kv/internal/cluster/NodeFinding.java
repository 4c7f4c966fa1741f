package io.holdfast.kv.internal.cluster;

/**
 * A condition that only the node itself can observe. Holds no secret. Immutable.
 *
 * @param node the node's name
 * @param kind one of the constants; readers ignore a kind that they do not know
 * @param text the description for operators
 */
public record NodeFinding(String node, String kind, String text) {
  /** The node is in contact with nodes of another cluster, which the text lists. */
  public static final String OTHER_CLUSTER = "other-cluster";

  /** The store's time is ahead of the leader's clock. */
  public static final String TIME_AHEAD = "time-ahead";

  /** The node receives the heartbeats of the leader that the text names. Not a problem. */
  public static final String ACTIVE_LEADER = "active-leader";

  /** The node's certificate has been renewed on disk, but clients get it only after a reload. */
  public static final String RELOAD_PENDING = "reload-pending";
}
