package io.holdfast.election;

import io.holdfast.locks.LossReason;

/** The reason why a term ended. */
public sealed interface Revocation {
  /**
   * Leadership was lost, and another candidate may already lead.
   *
   * @param reason the cause
   */
  record Lost(LossReason reason) implements Revocation {}

  /** The leader called {@link Candidacy#resign} or {@link Leadership#resign}. */
  record Resigned() implements Revocation {}

  /** The leader called {@link Candidacy#pause}. */
  record Paused() implements Revocation {}

  /** The candidacy or its {@link Elections} client was closed. */
  record Closed() implements Revocation {}
}
