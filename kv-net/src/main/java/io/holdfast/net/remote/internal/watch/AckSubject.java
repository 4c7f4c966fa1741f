package io.holdfast.net.remote.internal.watch;

import io.holdfast.net.internal.json.MalformedJsonException;

/**
 * The delivery metadata in a JetStream reply subject: {@code
 * $JS.ACK.<stream>.<consumer>.<deliveries>.<stream seq>.<consumer seq>.<time>.<pending>}. Newer
 * servers insert the domain and account before the stream.
 *
 * @param consumerSequence the delivery's number, consecutive from 1
 * @param createdEpochNanos when the entry was written
 * @param pending the number of matching entries not yet delivered
 */
record AckSubject(long revision, long consumerSequence, long createdEpochNanos, long pending) {
  private static final int SHORT_FORM = 9;
  private static final int LONG_FORM = 11;

  static AckSubject parse(String text) {
    String[] tokens = text.split("\\.", -1);
    int deliveries = tokens.length == SHORT_FORM ? 4 : tokens.length >= LONG_FORM ? 6 : -1;
    if (deliveries < 0 || !text.startsWith("$JS.ACK.")) {
      throw new MalformedJsonException(
          "a delivery's reply subject is not of the form $JS.ACK.…: '" + text + "'");
    }
    try {
      return new AckSubject(
          Long.parseLong(tokens[deliveries + 1]),
          Long.parseLong(tokens[deliveries + 2]),
          Long.parseLong(tokens[deliveries + 3]),
          Long.parseLong(tokens[deliveries + 4]));
    } catch (NumberFormatException e) {
      throw new MalformedJsonException(
          "a delivery's reply subject has an invalid number: '" + text + "'", e);
    }
  }
}
