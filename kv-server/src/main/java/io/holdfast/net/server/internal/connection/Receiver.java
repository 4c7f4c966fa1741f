package io.holdfast.net.server.internal.connection;

import io.holdfast.net.server.internal.protocol.Message;
import org.jspecify.annotations.Nullable;

/**
 * The destination of a subscription: a client of this node, or the route to another node.
 * Thread-safe.
 */
interface Receiver {
  /** Delivers a message. Returns false if it is known to be dropped. */
  boolean deliver(Subscription subscription, Message message);

  /** Returns whether senders that can wait may continue. */
  boolean isWritable();

  /** Runs {@code task} when {@link #isWritable} may have become true. */
  void whenWritable(Runnable task);

  /** Runs {@code task} on an event loop. */
  void later(Runnable task);

  /** Returns the route to the subscriber's node, or null if that is this node. */
  default @Nullable OutboundRoute route() {
    return null;
  }
}
