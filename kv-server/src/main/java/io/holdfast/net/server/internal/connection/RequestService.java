package io.holdfast.net.server.internal.connection;

/**
 * Handles requests inside the server. Implementations are called from all event loops and must be
 * thread-safe.
 *
 * <p>Each message, with or without a reply subject, goes to the first service that {@link #handles}
 * its subject. Ordinary subscribers receive it as well.
 */
public interface RequestService {
  /**
   * Selects the subjects of this service. Called for every publish, so it must be fast.
   *
   * @param subject the message's subject
   * @return whether this service handles it
   */
  boolean handles(String subject);

  /**
   * Handles a message on an event loop, in publish order. Must not block; run long scans on another
   * thread.
   *
   * @param request the message
   * @param reply sends the response
   */
  void handle(Request request, Reply reply);

  /**
   * Takes note of a message that the client may not publish, on an event loop and in publish order.
   * The client has had its error, so the message must get no response and have no effect.
   *
   * @param request the message
   * @param reply gives access to the client's chain of writes
   */
  default void denied(Request request, Reply reply) {}
}
