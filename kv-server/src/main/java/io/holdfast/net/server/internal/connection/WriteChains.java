package io.holdfast.net.server.internal.connection;

import io.holdfast.kv.internal.MessageId;
import io.holdfast.kv.internal.engine.log.Sender;

/**
 * Assigns the writes of one connection to chains (guarantee G51). Each write of a chain names the
 * one that was sent before it, so a write that never arrived breaks the chain too. Call it on the
 * event loop.
 */
public final class WriteChains {
  private final Sender client = Sender.client();
  private Sender chain = client.newChain();
  private long last;

  /**
   * Returns the sender of the next write.
   *
   * @param after the request number of its predecessor, 0 if it starts a chain, or negative if it
   *     belongs to none
   */
  public Sender next(MessageId id, long after) {
    if (after < 0 || !(id instanceof MessageId.Request request)) {
      return client;
    }
    if (after == 0 || after != last) {
      chain = client.newChain();
      if (after != 0) {
        chain.failed(false);
      }
    }
    last = request.sequence();
    return chain;
  }
}
