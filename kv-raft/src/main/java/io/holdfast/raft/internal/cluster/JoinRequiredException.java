package io.holdfast.raft.internal.cluster;

import io.holdfast.kv.HoldfastException;

/** Stops an empty node that must be opened again to take the identity that its cluster assigns. */
public final class JoinRequiredException extends HoldfastException {
  private static final long serialVersionUID = 1;

  /** Creates the exception. */
  public JoinRequiredException() {
    super("a running cluster is waiting for this empty node: start the node again to join it");
  }
}
