package io.holdfast.election;

/** Starts and stops the work of each term. Called in the loop's mailbox, so it must not block. */
interface Terms {
  /** Starts the work of a term. */
  void elected(TermLoop loop, Leadership term);

  /** Stops the work, and runs {@code afterwards} when it has stopped. */
  void revoked(Leadership term, Revocation reason, Runnable afterwards);

  /** Returns whether the calling thread does that work, and so must not wait for it. */
  boolean isWorker();
}
