package io.holdfast.election.internal;

import io.holdfast.locks.MutexHandle;
import org.jspecify.annotations.Nullable;

/**
 * Receives the events of a client's elections for metrics. Must be thread-safe and must not block
 * or throw.
 */
interface ElectionListener {
  /** Ignores all events. */
  ElectionListener NONE = new ElectionListener() {};

  /** A campaign in progress. */
  interface Campaign {
    /** A campaign that records nothing. */
    Campaign NONE = (leadership, error) -> {};

    /**
     * Called once, before the campaign's caller is notified. Both arguments are null on timeout.
     *
     * @param leadership the leader's hold, or null if not elected
     * @param error the failure, or null
     */
    void ended(@Nullable MutexHandle leadership, @Nullable Throwable error);
  }

  /** Called when a campaign starts. */
  default Campaign campaigning(String election) {
    return Campaign.NONE;
  }

  /** Called when a candidacy starts. */
  default void candidacyStarted(TermLoop candidacy) {}

  /** Called, possibly more than once, when a candidacy closes. */
  default void candidacyClosed(TermLoop candidacy) {}

  /** Called when the client closes. */
  default void closed() {}
}
