package io.holdfast.raft.link;

import com.google.protobuf.Message;
import java.util.function.Consumer;

/** Handles requests from peers. Thread-safe. */
@FunctionalInterface
public interface PeerRequests {
  /**
   * Handles a request. Requests on one connection arrive serially and in order, unless {@link
   * #takesLong} applies.
   *
   * @param answer receives the response at most once, on any thread
   */
  void handle(Message request, Consumer<Message> answer);

  /** Returns whether the request may block and should run concurrently with later ones. */
  default boolean takesLong(Message request) {
    return false;
  }

  /** Returns whether the request normally needs no I/O, so that it may run on the event loop. */
  default boolean isQuick(Message request) {
    return false;
  }
}
