package io.holdfast.net.jetstream.internal.consumer;

/** Receives consumer lifecycle events on the consumer's thread. Must not block. */
interface ConsumerListener {
  /** Called when the consumer has closed and must be unregistered. */
  void onClosed(AbstractConsumer consumer);

  /** Returns whether the consumer is still registered under its name. Thread-safe. */
  default boolean isRegistered(AbstractConsumer consumer) {
    return true;
  }

  /** Called when the consumer starts, delivers a message or receives an acknowledgement. */
  default void onProgress(AbstractConsumer consumer) {}
}
