package io.holdfast.spring;

import io.holdfast.election.Leadership;
import io.holdfast.election.Revocation;

/** Published when this instance starts or stops leading its application, in strict alternation. */
public sealed interface LeadershipEvent {
  /** {@return the term that started or ended} */
  Leadership term();

  /**
   * This instance was elected.
   *
   * @param term the new term
   */
  record Granted(Leadership term) implements LeadershipEvent {}

  /**
   * The term has ended. Unless it was lost, the successor is elected after the listeners return.
   *
   * @param term the term
   * @param reason why it ended
   */
  record Revoked(Leadership term, Revocation reason) implements LeadershipEvent {}
}
