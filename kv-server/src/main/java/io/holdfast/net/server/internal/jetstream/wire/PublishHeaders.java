package io.holdfast.net.server.internal.jetstream.wire;

import io.holdfast.kv.Bytes;
import io.holdfast.kv.Headers;
import io.holdfast.kv.InvalidArgumentException;
import io.holdfast.kv.LeaseRef;
import io.holdfast.kv.internal.AuthorHeader;
import io.holdfast.kv.internal.MessageId;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/**
 * The parsed headers of a publish. Names are case-sensitive, and the first occurrence wins. The
 * block is stored byte for byte, except that {@code Holdfast-} control headers and any status in
 * the version line are removed.
 */
public final class PublishHeaders {
  static final PublishHeaders NONE = new PublishHeaders(Map.of(), Headers.NONE);

  private static final String EXTENSION = "Holdfast-";
  private static final String VERSION_LINE = "NATS/1.0\r\n";

  private final Map<String, String> control;
  private final Headers stored;

  private PublishHeaders(Map<String, String> control, Headers stored) {
    this.control = control;
    this.stored = stored;
  }

  public static PublishHeaders parse(Headers headers) {
    if (headers.isEmpty()) {
      return NONE;
    }
    // ISO-8859-1 preserves the header bytes exactly.
    String block = new String(headers.block().toArray(), StandardCharsets.ISO_8859_1);
    var stored = new StringBuilder(block.length()).append(VERSION_LINE);
    Map<String, String> control = new HashMap<>();
    int from = block.indexOf("\r\n") + 2;
    while (from < block.length()) {
      int end = block.indexOf("\r\n", from);
      String line = block.substring(from, end);
      from = end + 2;
      int colon = line.indexOf(':');
      if (colon > 0) {
        control.putIfAbsent(line.substring(0, colon), line.substring(colon + 1).strip());
      }
      if (!line.startsWith(EXTENSION) && !line.isEmpty() && !AuthorHeader.isAuthor(line)) {
        stored.append(line).append("\r\n");
      }
    }
    stored.append("\r\n");
    boolean omitHeaders = stored.length() == VERSION_LINE.length() + 2;
    Headers kept =
        omitHeaders
            ? Headers.NONE
            : Headers.ofBlock(Bytes.wrap(stored.toString().getBytes(StandardCharsets.ISO_8859_1)));
    return new PublishHeaders(control, kept);
  }

  /** Returns a header's value, or null. */
  public @Nullable String get(String name) {
    return control.get(name);
  }

  /** Returns the value of a header that is known to be present. */
  public String required(String name) {
    return Objects.requireNonNull(get(name), name);
  }

  public boolean has(String name) {
    return control.containsKey(name);
  }

  /** Returns the headers to store with the entry. */
  public Headers stored() {
    return stored;
  }

  /**
   * Returns the deduplication id. {@code Holdfast-Request} takes precedence over {@code
   * Nats-Msg-Id}.
   */
  public MessageId messageId() {
    String request = get("Holdfast-Request");
    if (request != null) {
      return requestNumber(request);
    }
    String foreign = get("Nats-Msg-Id");
    return foreign == null || foreign.isEmpty() ? MessageId.NONE : new MessageId.Foreign(foreign);
  }

  private static MessageId requestNumber(String text) {
    String[] parts = text.split("/", -1);
    try {
      if (parts.length == 3) {
        return new MessageId.Request(parts[0], Long.parseLong(parts[1]), Long.parseLong(parts[2]));
      }
    } catch (NumberFormatException | InvalidArgumentException e) {
      // Reported below, with the header's name.
    }
    throw ApiError.malformedExtension(
        "Holdfast-Request '" + text + "' is not of the form <client>/<sequence>/<settled below>");
  }

  /** Returns the lease that should own the key, or null. */
  public @Nullable LeaseRef lease() {
    String text = get("Holdfast-Lease");
    if (text == null) {
      return null;
    }
    try {
      return LeaseRef.parse(text);
    } catch (InvalidArgumentException e) {
      throw ApiError.malformedExtension("Holdfast-Lease: " + e.getMessage());
    }
  }

  /** Returns whether the write requires that the key does not exist. */
  public boolean expectsAbsent() {
    String expected = get("Holdfast-Expect");
    if (expected == null) {
      return false;
    }
    if (!expected.equals("absent")) {
      throw ApiError.malformedExtension(
          "Holdfast-Expect '" + expected + "' is not supported; expected 'absent'");
    }
    return true;
  }

  /** Parses a header as milliseconds, or returns empty if it is absent. */
  public OptionalLong millis(String name) {
    String text = get(name);
    if (text == null) {
      return OptionalLong.empty();
    }
    OptionalLong number = number(text);
    if (number.isEmpty() || number.getAsLong() > Long.MAX_VALUE / 1_000_000) {
      throw ApiError.malformedExtension(name + " '" + text + "' is not a number of milliseconds");
    }
    return number;
  }

  /** Returns whether {@code Nats-Rollup} equals {@code value}, ignoring case. */
  public boolean rollup(String value) {
    String rollup = get(EntryMessage.ROLLUP);
    return rollup != null && rollup.toLowerCase(Locale.ROOT).equals(value);
  }

  public static OptionalLong number(String text) {
    if (text.isEmpty() || text.length() > 18) {
      return OptionalLong.empty();
    }
    long number = 0;
    for (int i = 0; i < text.length(); i++) {
      char c = text.charAt(i);
      if (c < '0' || c > '9') {
        return OptionalLong.empty();
      }
      number = number * 10 + (c - '0');
    }
    return OptionalLong.of(number);
  }
}
