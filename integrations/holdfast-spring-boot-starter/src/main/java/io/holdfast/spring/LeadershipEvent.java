package io.holdfast.spring;

import io.holdfast.election.Leadership;
import io.holdfast.election.Revocation;

/**
 * Published when this instance starts or stops leading its application, in strict alternation.
 *
 * <p>Listeners receive {@link Granted} one after the other, and if one throws, the instance
 * resigns. Each receives {@link Revoked} even if another throws or is still working: in order, but
 * a slow listener delays the next by at most a second. Work that a listener starts should check
 * {@code term.isLeader()}.
 */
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
