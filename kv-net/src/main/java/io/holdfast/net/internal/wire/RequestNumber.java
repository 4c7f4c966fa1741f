package io.holdfast.net.internal.wire;

import io.holdfast.kv.InvalidArgumentException;
import io.holdfast.kv.internal.MessageId;

/** Formats and parses request numbers: {@code <client>/<sequence>/<settled below>}. */
public final class RequestNumber {
  private RequestNumber() {}

  /** Formats a request number. */
  public static String format(MessageId.Request request) {
    return request.client() + "/" + request.sequence() + "/" + request.settledBelow();
  }

  /**
   * Parses the output of {@link #format}.
   *
   * @throws InvalidArgumentException if the text is malformed
   */
  public static MessageId.Request parse(String text) {
    int last = text.lastIndexOf('/');
    int first = text.lastIndexOf('/', last - 1);
    try {
      return new MessageId.Request(
          text.substring(0, first),
          Long.parseLong(text.substring(first + 1, last)),
          Long.parseLong(text.substring(last + 1)));
    } catch (NumberFormatException | StringIndexOutOfBoundsException e) {
      throw new InvalidArgumentException(
          "request number '" + text + "' is not of the form <client>/<sequence>/<settled below>",
          e);
    }
  }
}
