package io.holdfast.kv.internal;

import io.holdfast.kv.Headers;
import io.holdfast.kv.InvalidArgumentException;
import io.holdfast.kv.Names;
import io.holdfast.kv.internal.text.Excerpt;
import io.holdfast.kv.internal.text.HeaderText;
import java.util.Optional;

/** Stores the reason for a change of settings in a header of each entry that it writes. */
public final class MessageHeader {
  /** The name of the header, whose value is a {@link HeaderText}. */
  public static final String NAME = "Settings-Message";

  /** The maximum length of a message in UTF-8 bytes. */
  public static final int MAX_BYTES = 512;

  /** The message of an entry that repeats a value, because its neighbours have changed. */
  public static final String REORDERED = "reordered";

  private MessageHeader() {}

  /** Returns {@code message} without surrounding whitespace, or fails if it is too long. */
  public static String check(String message) {
    String stripped = message.strip();
    int bytes = Names.utf8Length(stripped);
    if (bytes > MAX_BYTES) {
      throw new InvalidArgumentException(
          "the message of a change has %s bytes of UTF-8, at most %s are allowed: shorten it"
              .formatted(bytes, MAX_BYTES));
    }
    return stripped;
  }

  /** Returns the message in these headers. It is cut if another client wrote a longer one. */
  public static Optional<String> in(Headers headers) {
    return headers
        .first(NAME)
        .filter(value -> !value.isEmpty())
        .map(value -> Excerpt.of(HeaderText.decode(value), MAX_BYTES));
  }

  /** Adds a message to headers that have none. An empty message adds nothing. */
  public static Headers add(Headers headers, String message) {
    return message.isEmpty() ? headers : headers.plus(NAME, HeaderText.encode(message));
  }
}
