package io.holdfast.cli.agent;

import io.holdfast.kv.Bytes;
import io.holdfast.kv.InvalidArgumentException;
import io.holdfast.kv.time.DurationText;
import io.holdfast.net.http.internal.Exchange;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** The query parameters of a request. Methods throw {@link InvalidArgumentException}. */
record Parameters(Map<String, String> values) {
  private static final Duration FOREVER = Duration.ofDays(36_500);

  /** Rejects parameters that are repeated or not {@code allowed}. */
  static Parameters check(Exchange exchange, String... allowed) {
    var values = new HashMap<String, String>();
    exchange
        .query()
        .forEach(
            (name, given) -> {
              if (!List.of(allowed).contains(name)) {
                throw new InvalidArgumentException(
                    "unknown parameter '%s': this request accepts %s"
                        .formatted(
                            name, allowed.length == 0 ? "none" : String.join(" and ", allowed)));
              }
              if (given.size() > 1) {
                throw new InvalidArgumentException("parameter '" + name + "' is repeated");
              }
              values.put(name, given.get(0));
            });
    return new Parameters(values);
  }

  Duration waitTime() {
    String text = values.get("wait");
    if (text == null) {
      return FOREVER;
    }
    if (text.equals("0")) {
      return Duration.ZERO;
    }
    return DurationText.parse(text)
        .orElseThrow(
            () ->
                new InvalidArgumentException(
                    "wait '" + text + "' is not a duration: use a value such as 0, 500ms or 30s"));
  }

  Bytes value() {
    return Bytes.utf8(values.getOrDefault("value", ""));
  }

  int permits() {
    try {
      return Integer.parseInt(values.getOrDefault("permits", ""));
    } catch (NumberFormatException e) {
      throw new InvalidArgumentException(
          "a semaphore needs its total number of permits, as in ?permits=3");
    }
  }
}
