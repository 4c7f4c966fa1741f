package io.holdfast.raft.internal.link;

import com.google.protobuf.Message;
import java.util.function.Consumer;

/** Handles requests from peers. Thread-safe. */
@FunctionalInterface
public interface PeerRequests {
  /**
   * Handles a request. Requests on one connection arrive serially and in order, unless {@link
   * #takesLong} or {@link #isQuick} applies.
   *
   * @param answer receives the response at most once, on any thread
   */
  void handle(Message request, Consumer<Message> answer);

  /** Returns whether the request may block and should run concurrently with later ones. */
  default boolean takesLong(Message request) {
    return false;
  }

  /**
   * Returns whether the request may run on the event loop, ahead of earlier ones. It must need
   * neither the disk nor a lock that a disk call can hold, which rules out every lock of JRaft.
   */
  default boolean isQuick(Message request) {
    return false;
  }
}
