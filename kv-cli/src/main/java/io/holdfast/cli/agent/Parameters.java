package io.holdfast.cli.agent;

import io.holdfast.cli.support.Limits;
import io.holdfast.kv.Bytes;
import io.holdfast.kv.InvalidArgumentException;
import io.holdfast.kv.internal.Durations;
import io.holdfast.kv.internal.text.DurationText;
import io.holdfast.locks.LocksOptions;
import io.holdfast.net.server.internal.http.Exchange;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** The query parameters of a request. Methods throw {@link InvalidArgumentException}. */
record Parameters(Map<String, String> values) {
  private static final Duration FOREVER = Duration.ofDays(36_500);
  private static final Duration DEFAULT_POLL = Duration.ofSeconds(30);
  private static final Pattern ID = Pattern.compile("[A-Za-z0-9_-]{1,64}");

  /** Rejects parameters that are repeated or not {@code allowed}. */
  static Parameters check(Exchange exchange, List<String> allowed) {
    var values = new HashMap<String, String>();
    exchange
        .query()
        .forEach((name, given) -> {
          if (!allowed.contains(name)) {
            throw new InvalidArgumentException(
                "unknown parameter '%s': this request accepts %s"
                    .formatted(name, allowed.isEmpty() ? "none" : String.join(", ", allowed)));
          }
          if (given.size() > 1) {
            throw new InvalidArgumentException("parameter '" + name + "' is repeated");
          }
          values.put(name, given.get(0));
        });
    return new Parameters(values);
  }

  Clients.Request request(Kind kind, String name, LocksOptions defaults) {
    Duration ttl = duration("ttl", defaults.leaseTtl());
    Limits.check("ttl", ttl, Duration.ofMillis(100), Duration.ofDays(1));
    return new Clients.Request(
        kind,
        name,
        values.getOrDefault("owner", defaults.owner()),
        ttl,
        Bytes.utf8(values.getOrDefault("value", "")),
        kind == Kind.SEMAPHORE ? permits() : 0);
  }

  /** Returns the caller's ID for a hold, or a new one. */
  String id() {
    String id = values.get("id");
    return id == null ? UUID.randomUUID().toString() : checkId(id);
  }

  static String checkId(String id) {
    if (!ID.matcher(id).matches()) {
      throw new InvalidArgumentException(
          "an id must be 1 to 64 letters, digits, '-' or '_', such as a UUID");
    }
    return id;
  }

  Duration waitTime() {
    return duration("wait", FOREVER);
  }

  Duration pollTime() {
    return duration("wait", DEFAULT_POLL);
  }

  Duration atMost() {
    Duration limit = duration("at_most", FOREVER);
    Limits.check("at_most", limit, Duration.ofMillis(1));
    return limit;
  }

  @Nullable Receipt receipt() {
    String text = values.getOrDefault("receipt", "");
    return text.isEmpty() ? null : Receipt.parse(text);
  }

  @Nullable String version() {
    return values.get("version");
  }

  private Duration duration(String name, Duration absent) {
    String text = values.get(name);
    if (text == null) {
      return absent;
    }
    Duration given =
        text.equals("0")
            ? Duration.ZERO
            : DurationText.parse(text)
                .orElseThrow(() ->
                    new InvalidArgumentException(
                        name
                            + " '"
                            + text
                            + "' is not a duration: use a value such as 500ms or 30s"));
    return Durations.min(given, FOREVER);
  }

  private int permits() {
    try {
      return Integer.parseInt(values.getOrDefault("permits", ""));
    } catch (NumberFormatException e) {
      throw new InvalidArgumentException(
          "a semaphore needs its total number of permits, as in ?permits=3");
    }
  }
}
