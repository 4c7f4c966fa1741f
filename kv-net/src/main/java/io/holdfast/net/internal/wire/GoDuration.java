package io.holdfast.net.internal.wire;

import java.math.BigDecimal;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Parses and formats Go durations, such as {@code 1h30m} or {@code 1.5s}, which NATS uses in
 * headers.
 */
public final class GoDuration {
  private static final Pattern PART =
      Pattern.compile("(\\d{1,19}(?:\\.\\d{0,19})?|\\.\\d{1,19})(ns|us|\u00b5s|\u03bcs|ms|s|m|h)");
  private static final BigDecimal MAX_NANOS = new BigDecimal("9e18");

  private GoDuration() {}

  /**
   * Parses a duration. Returns empty if it is malformed, negative or longer than about 285 years.
   */
  public static Optional<Duration> parse(String text) {
    BigDecimal nanos = BigDecimal.ZERO;
    int at = text.startsWith("+") ? 1 : 0;
    Matcher part = PART.matcher(text);
    do {
      if (!part.region(at, text.length()).lookingAt()) {
        return Optional.empty();
      }
      nanos =
          nanos.add(
              new BigDecimal(part.group(1))
                  .multiply(BigDecimal.valueOf(unit(part.group(2)).toNanos(1))));
      at = part.end();
    } while (at < text.length());
    return nanos.compareTo(MAX_NANOS) > 0
        ? Optional.empty()
        : Optional.of(Duration.ofNanos(nanos.longValue()));
  }

  /** Formats whole seconds as Go does: {@code 5s}, {@code 1m30s}, {@code 1h0m0s}. */
  public static String format(Duration duration) {
    long seconds = duration.toSeconds();
    var text = new StringBuilder();
    if (seconds >= 3600) {
      text.append(seconds / 3600).append('h');
    }
    if (seconds >= 60) {
      text.append(seconds / 60 % 60).append('m');
    }
    return text.append(seconds % 60).append('s').toString();
  }

  private static TimeUnit unit(String unit) {
    return switch (unit) {
      case "ns" -> TimeUnit.NANOSECONDS;
      case "us", "\u00b5s", "\u03bcs" -> TimeUnit.MICROSECONDS;
      case "ms" -> TimeUnit.MILLISECONDS;
      case "s" -> TimeUnit.SECONDS;
      case "m" -> TimeUnit.MINUTES;
      default -> TimeUnit.HOURS;
    };
  }
}
