package io.holdfast.net.server.internal.protocol;

import io.holdfast.kv.Bytes;
import org.jspecify.annotations.Nullable;

/**
 * An immutable NATS message. Its bytes are on the heap and safe to retain.
 *
 * @param subject the subject it was published to
 * @param replyTo the reply subject, or null
 * @param headers the raw header block, possibly empty
 * @param payload the body
 */
public record Message(String subject, @Nullable String replyTo, Bytes headers, Bytes payload) {
  /** Creates a message with no reply subject or headers. */
  public static Message of(String subject, Bytes payload) {
    return new Message(subject, null, Bytes.EMPTY, payload);
  }

  /** Returns this message without its headers. */
  public Message withoutHeaders() {
    return headers.isEmpty() ? this : new Message(subject, replyTo, Bytes.EMPTY, payload);
  }

  /**
   * Returns the total size of subjects, headers and payload, counting one byte per subject
   * character.
   */
  public int size() {
    int reply = replyTo == null ? 0 : replyTo.length();
    return subject.length() + reply + headers.length() + payload.length();
  }
}
