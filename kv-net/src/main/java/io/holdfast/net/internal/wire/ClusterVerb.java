package io.holdfast.net.internal.wire;

import java.util.Optional;

/** The cluster operations under {@code $HOLDFAST.API.CLUSTER.*}. */
public enum ClusterVerb {
  /** Returns the status of all nodes. */
  STATUS,
  /** Adds a node. */
  ADD,
  /** Removes a node. */
  REMOVE,
  /** Transfers leadership to another node. */
  TRANSFER,
  /** Replaces a lost node. */
  HEAL;

  public static final String PREFIX = ExtensionSubject.PREFIX + "CLUSTER.";

  /** Returns the request subject. */
  public String subject() {
    return PREFIX + this;
  }

  /** Returns the operation for a subject, or empty if there is none. */
  public static Optional<ClusterVerb> parse(String subject) {
    for (ClusterVerb verb : values()) {
      if (verb.subject().equals(subject)) {
        return Optional.of(verb);
      }
    }
    return Optional.empty();
  }
}
