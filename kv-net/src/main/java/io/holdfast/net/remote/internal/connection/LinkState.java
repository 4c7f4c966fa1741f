package io.holdfast.net.remote.internal.connection;

import java.time.Duration;

/**
 * What a client knows about one {@link Link} at one moment.
 *
 * @param id identifies the link in its pool
 * @param usable whether it is open, and its node is not shutting down
 * @param avoided whether the client has recently left it because of a fault
 * @param lastRole what its node has last said about the leader
 * @param outdated whether the node has since announced a change of the cluster
 * @param silence how long nothing has arrived although a ping is unanswered, or zero
 * @param sinceHeard the time since anything arrived
 * @param waiting how long a health request that has reached the node is unanswered, or zero
 * @param ready the last answer to a health request
 * @param sinceAnswer the time since that answer
 */
record LinkState(
    String id,
    boolean usable,
    boolean avoided,
    Role lastRole,
    boolean outdated,
    Duration silence,
    Duration sinceHeard,
    Duration waiting,
    boolean ready,
    Duration sinceAnswer) {
  enum Role {
    LEADER,
    FOLLOWER,
    UNKNOWN
  }

  static LinkState closed(String id) {
    Duration none = Duration.ZERO;
    return new LinkState(id, false, false, Role.UNKNOWN, false, none, none, none, false, none);
  }

  /** Returns the node's role, unless that may have changed. */
  Role role() {
    return outdated ? Role.UNKNOWN : lastRole;
  }

  /** Returns whether the node is silent, waits for a leader or has said that it cannot serve. */
  boolean isTroubledFor(Duration time) {
    return !usable || !ready || silence.compareTo(time) >= 0 || waiting.compareTo(time) >= 0;
  }
}
