package io.holdfast.election;

/**
 * Receives the start and end of each term of a {@link Candidacy}, in strict alternation. Calls are
 * made sequentially on the scheduler's threads, with no internal lock held, and may block.
 * Exceptions are logged.
 */
public interface TermListener {
  /**
   * Called when this process is elected. Start the work and return, because {@link #onRevoked}
   * cannot be called until then. If this method throws, the candidate resigns, {@link #onRevoked}
   * is called, and the candidate campaigns again after a backoff.
   *
   * @param term the new term
   */
  void onElected(Leadership term);

  /**
   * Called when the term has ended. Stop the work before returning; the candidate campaigns again
   * only afterwards. While the lease is alive, no successor is elected before this returns, unless
   * the term was lost or ended directly by {@link Leadership#resign}.
   *
   * @param term the term, whose {@link Leadership#isLeader} is already false
   * @param reason why it ended
   */
  void onRevoked(Leadership term, Revocation reason);
}
