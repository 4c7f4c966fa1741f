package io.holdfast.net.server.internal.connection;

import io.netty.channel.ChannelPipeline;

/**
 * Receives connection events on the event loops. Implementations must be thread-safe and must not
 * block.
 */
public interface ConnectionEvents {
  /** Called when a client's pipeline has been built. {@code session} names its last handler. */
  default void accepted(ChannelPipeline pipeline, String session) {}

  /** Called when a client is disconnected for reading too slowly. */
  default void slowClient() {}
}
