package io.holdfast.raft.engine;

/** Receives the result of a peer request exactly once, on a transport thread or the caller's. */
public interface PeerAnswer {
  /** Receives the peer's response. */
  void answered(byte[] answer);

  /** Reports that the request was definitely not sent. */
  void notSent(String reason);

  /** Reports that no response will arrive, although the peer may have received the request. */
  void lost(String reason);

  /** Returns whether the callbacks never block, so that they may run on the event loop. */
  default boolean isQuick() {
    return false;
  }
}
