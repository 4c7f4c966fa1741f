package io.holdfast.kv.internal;

import io.holdfast.kv.InvalidArgumentException;
import java.time.Duration;

/**
 * Identifies a write so that retries can be deduplicated (guarantee G5). NATS message IDs are
 * retained for the bucket's duplicate window, and Holdfast request IDs for at least {@link
 * Request#SHORTEST_MEMORY}.
 */
public sealed interface MessageId {
  /** No id: a retry is a new write. */
  MessageId NONE = new None();

  /** See {@link #NONE}. */
  record None() implements MessageId {}

  /**
   * A {@code Nats-Msg-Id} chosen by a NATS client. As in NATS, only successful writes are
   * deduplicated.
   */
  record Foreign(String id) implements MessageId {
    /** Rejects an empty ID. */
    public Foreign {
      if (id.isEmpty()) {
        throw new InvalidArgumentException("message id is empty");
      }
    }
  }

  /**
   * The request ID of a Holdfast client. The outcome, including a rejection, is stored with a hash
   * of the command: a retry gets the original outcome, and reusing the ID for other content is an
   * error. Outcomes are retained for the longer of {@link #SHORTEST_MEMORY} and the duplicate
   * window.
   *
   * @param client a random ID of the client instance
   * @param sequence the request number, starting at 1 and never reused
   * @param settledBelow the client will not retry requests below this number, so their outcomes can
   *     be discarded
   */
  record Request(String client, long sequence, long settledBelow) implements MessageId {
    /** The minimum retention of an outcome, in lease time. Clients stop retrying much sooner. */
    public static final Duration SHORTEST_MEMORY = Duration.ofMinutes(2);

    /** Checks the ranges. */
    public Request {
      if (client.isEmpty()
          || client.length() > 64
          || sequence < 1
          || settledBelow < 0
          || settledBelow > sequence) {
        throw new InvalidArgumentException(
            "request id '"
                + client
                + "/"
                + sequence
                + "/"
                + settledBelow
                + "' needs a client of 1 to 64 characters and 0 <= settledBelow <= sequence");
      }
    }
  }
}
