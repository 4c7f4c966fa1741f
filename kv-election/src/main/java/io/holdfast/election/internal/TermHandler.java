package io.holdfast.election.internal;

import io.holdfast.election.Leadership;
import io.holdfast.election.Revocation;

/** Starts and stops the work of each term. Called in the loop's mailbox, so it must not block. */
public interface TermHandler {
  /** Starts the work of a term. */
  void elected(TermLoop loop, Leadership term);

  /**
   * Stops the work, and runs {@code afterwards} when it has stopped. This may be called again for
   * the same term, and after an error for a term whose work has not started.
   */
  void revoked(Leadership term, Revocation reason, Runnable afterwards);

  /** Returns whether the calling thread does that work, and so must not wait for it. */
  boolean isWorker();
}
