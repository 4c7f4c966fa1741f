package io.holdfast.net.server.internal.connection;

import io.holdfast.kv.Bytes;
import io.holdfast.kv.Headers;
import io.holdfast.kv.internal.MessageId;
import io.holdfast.kv.internal.engine.log.Sender;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Sends the response to a {@link Request}. Thread-safe and non-blocking. A response is dropped if
 * the requester has disconnected or gave no reply subject.
 */
public interface Reply {
  /** Returns the reply subject, or null if the request has none. */
  @Nullable String subject();

  /** Sends one message to the request's reply subject. */
  void send(Headers headers, Bytes payload);

  /** Sends one message without headers. */
  default void send(Bytes payload) {
    send(Headers.NONE, payload);
  }

  /**
   * Sends status 503 (no responders), if the requester enabled it and no subscriber received the
   * request.
   */
  void noResponders();

  /**
   * Closes the connection after its queued replies, because a NATS client tries another node only
   * then. Spares a new connection, and that of a Holdfast client.
   */
  default void sendAway() {}

  /** Returns whether the requester's connection has closed, so that a scan can end. */
  default boolean isAbandoned() {
    return false;
  }

  /**
   * Runs {@code work}, which scans a bucket, within the budget of the connection and the server.
   * The work must not block.
   *
   * @return its result, or an {@link io.holdfast.kv.OverloadedException} if it was not started
   */
  default <T> CompletionStage<T> scan(Supplier<CompletionStage<T>> work) {
    return work.get();
  }

  /** Like {@link #scan}, for work that builds a reply of about {@code bytes}. */
  default <T> CompletionStage<T> large(long bytes, Supplier<CompletionStage<T>> work) {
    return work.get();
  }

  /**
   * Counts this request as an unfinished write of its connection until {@code write} completes. The
   * server stops reading from a connection that has too many.
   *
   * @return {@code write}
   */
  default <T> CompletionStage<T> trackWrite(CompletionStage<T> write) {
    return write;
  }

  /**
   * Returns the sender of this request's write. Call it once, while handling the request.
   *
   * @param after the request number of the write that this one follows in a chain, 0 if it starts a
   *     chain, or -1 if it belongs to none
   */
  default Sender sender(MessageId id, long after) {
    return Sender.LOCAL;
  }

  /** Returns the event loop of the requesting connection, or {@code fallback} if there is none. */
  default Executor eventLoopOr(Executor fallback) {
    return fallback;
  }
}
