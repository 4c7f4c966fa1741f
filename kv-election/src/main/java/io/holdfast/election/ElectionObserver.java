package io.holdfast.election;

/** Receives leader changes. Calls are made sequentially, in order, and may block. */
public interface ElectionObserver {
  /**
   * Called when a leader is elected or publishes a new value.
   *
   * @param leader the current leader
   */
  void onLeader(Leader leader);

  /** Called when there is no leader. */
  default void onVacancy() {}
}
