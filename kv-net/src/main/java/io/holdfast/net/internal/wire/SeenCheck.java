package io.holdfast.net.internal.wire;

import io.holdfast.net.internal.json.JsonBody;
import io.holdfast.net.internal.json.JsonFields;

/**
 * Whether a store has reached the {@linkplain SeenRevision revisions that a client has seen}.
 *
 * @param confirmed false if this node has not, and cannot tell whether it merely lags
 * @param behind a bucket in which the store lacks a revision even after a read barrier, or empty
 */
public record SeenCheck(boolean confirmed, String behind) {
  public static final SeenCheck REACHED = new SeenCheck(true, "");
  public static final SeenCheck UNCONFIRMED = new SeenCheck(false, "");

  /** Reads the result from the reply to {@code INFO}. */
  public static SeenCheck read(JsonFields reply) {
    return new SeenCheck(!reply.flag("unconfirmed"), reply.textOrEmpty("behind"));
  }

  JsonBody write(JsonBody reply) {
    return reply.optionalFlag("unconfirmed", !confirmed).optionalText("behind", behind);
  }
}
