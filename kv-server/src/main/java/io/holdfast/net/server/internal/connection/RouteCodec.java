package io.holdfast.net.server.internal.connection;

import io.holdfast.kv.internal.BinaryReader;
import io.holdfast.kv.internal.BinaryWriter;
import io.holdfast.net.server.internal.protocol.Message;
import java.nio.ByteBuffer;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The messages between the servers of a cluster. A request is a kind byte and its fields. A batch
 * has the sender's name, a sequence number and operations; its response lists the subscriptions
 * that have a backlog.
 */
final class RouteCodec {
  /** An empty batch that discards the sender's earlier state and sets the sequence. */
  static final int OPEN = 1;

  static final int BATCH = 2;

  /** A verb and a body for {@link Routes.Handler#answer}. */
  static final int CALL = 3;

  // The operations of a batch.
  static final int SUBSCRIBE = 1;
  static final int UNSUBSCRIBE = 2;
  static final int DELIVER = 3;
  static final int FORWARD = 4;
  static final int CLAIM = 5;
  static final int LEAVE = 6;

  private RouteCodec() {}

  static BinaryReader reader(byte[] bytes) {
    return new BinaryReader("route message", ByteBuffer.wrap(bytes));
  }

  static void write(BinaryWriter out, Message message) {
    out.string(message.subject());
    out.string(Objects.requireNonNullElse(message.replyTo(), ""));
    out.bytes(message.headers());
    out.bytes(message.payload());
  }

  /**
   * Includes the subscriber's deny rules, so that no node sends it a forbidden message or picks it
   * for one.
   */
  static void write(BinaryWriter out, Subscription subscription) {
    out.string(subscription.pattern());
    out.string(Objects.requireNonNullElse(subscription.queue(), ""));
    out.list(subscription.denied(), out::string);
  }

  static Message message(BinaryReader in) {
    return new Message(in.string(), optional(in), in.bytes(), in.bytes());
  }

  static Subscription subscription(BinaryReader in, Receiver receiver) {
    return new Subscription(receiver, in.string(), optional(in), in.list(in::string));
  }

  private static @Nullable String optional(BinaryReader in) {
    String text = in.string();
    return text.isEmpty() ? null : text;
  }
}
