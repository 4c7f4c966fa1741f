package io.holdfast.net.server.internal.jetstream.consumer;

import io.holdfast.kv.Bytes;
import io.holdfast.net.server.internal.connection.Reply;

/** Receives consumer lifecycle events on the consumer's thread. Must not block. */
interface ConsumerListener {
  /** Called when the consumer has closed and must be unregistered. */
  void onClosed(AbstractConsumer consumer);

  /** Returns whether the consumer is still registered under its name. Thread-safe. */
  default boolean isRegistered(AbstractConsumer consumer) {
    return true;
  }

  /** Returns whether this node is cut off from its cluster. Thread-safe. */
  default boolean isIsolated() {
    return false;
  }

  /** Called when the consumer starts, delivers a message or receives an acknowledgement. */
  default void onProgress(AbstractConsumer consumer) {}

  /** Called when the consumer has been unused for its inactivity threshold. */
  default void onInactive(AbstractConsumer consumer) {
    consumer.closeNow();
  }

  /** Replies to an acknowledgement once the position is as safe as the consumer promises. */
  default void confirm(AbstractConsumer consumer, Reply reply) {
    reply.send(Bytes.EMPTY);
  }
}
