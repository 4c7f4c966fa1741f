package io.holdfast.election;

import io.holdfast.kv.FencingToken;

/** The state of a {@link Candidacy}. */
public sealed interface CandidacyState {
  /** The candidate is waiting to be elected. */
  record Campaigning() implements CandidacyState {}

  /**
   * The store is unreachable or rejected the campaign. The candidate retries with backoff.
   *
   * @param error the most recent error
   * @param failures the number of consecutive rejected campaigns and short terms, or 0 if the store
   *     is unreachable
   */
  record Hindered(Throwable error, int failures) implements CandidacyState {}

  /**
   * The candidate is backing off because its last term was shorter than three lease TTLs. The delay
   * grows with each short term, up to one TTL.
   *
   * @param shortTerms the number of consecutive short terms and rejected campaigns
   */
  record CoolingDown(int shortTerms) implements CandidacyState {}

  /**
   * The candidate was elected. Use {@link Leadership#isLeader} to check that it still leads.
   *
   * @param epoch the fencing token of the term
   */
  record Leading(FencingToken epoch) implements CandidacyState {}

  /**
   * The term is over, but its listener or its release has not finished.
   *
   * @param reason why the term ended
   */
  record Ending(Revocation reason) implements CandidacyState {}

  /** The candidate is paused until {@link Candidacy#resume}. */
  record Paused() implements CandidacyState {}

  /** The candidacy is permanently closed. */
  record Closed() implements CandidacyState {}
}
