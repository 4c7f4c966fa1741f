package io.holdfast.raft.internal.engine;

/** Receives the result of a peer request exactly once, on a transport thread or the caller's. */
public interface PeerAnswer {
  /** Receives the peer's response. */
  void answered(byte[] answer);

  /** Reports that the request was definitely not sent. */
  void notSent(String reason);

  /** Reports that no response will arrive, although the peer may have received the request. */
  void lost(String reason);

  /**
   * Returns whether the callbacks may run on the event loop. They must then need neither the disk
   * nor a lock of JRaft.
   */
  default boolean isQuick() {
    return false;
  }
}
