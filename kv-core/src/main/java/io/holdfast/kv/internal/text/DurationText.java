package io.holdfast.kv.internal.text;

import java.math.BigDecimal;
import java.math.RoundingMode;
import java.time.Duration;
import java.util.Optional;
import java.util.regex.Pattern;

/** Formats and parses durations for messages, options and configuration files. */
public final class DurationText {
  private static final long NANOS_PER_MILLI = 1_000_000;

  private static final Pattern SYNTAX = Pattern.compile("(\\d{1,18})(ns|us|ms|s|m|h|d)");

  private DurationText() {}

  /**
   * Parses a non-negative integer followed by a unit, such as {@code 250ms} or {@code 7d}.
   *
   * @param text the text; its unit must be ns, us, ms, s, m, h or d
   * @return the duration, or empty if the text is malformed or the value overflows
   */
  public static Optional<Duration> parse(String text) {
    var parts = SYNTAX.matcher(text);
    if (!parts.matches()) {
      return Optional.empty();
    }
    long amount = Long.parseLong(parts.group(1));
    try {
      return Optional.of(
          switch (parts.group(2)) {
            case "ns" -> Duration.ofNanos(amount);
            case "us" -> Duration.ofNanos(Math.multiplyExact(amount, 1000L));
            case "ms" -> Duration.ofMillis(amount);
            case "s" -> Duration.ofSeconds(amount);
            case "m" -> Duration.ofMinutes(amount);
            case "h" -> Duration.ofHours(amount);
            default -> Duration.ofDays(amount);
          });
    } catch (ArithmeticException overflow) {
      return Optional.empty();
    }
  }

  /**
   * Formats a duration for a message, rounded to at most one decimal place.
   *
   * @param duration the duration, which may be negative
   * @return text such as {@code 250 ms}, {@code 16.1 s}, {@code 5 min} or {@code 7 d}; use {@link
   *     #of} for text that will be parsed
   */
  public static String display(Duration duration) {
    double seconds = duration.getSeconds() + duration.getNano() / 1e9;
    double magnitude = Math.abs(seconds);
    if (magnitude >= 2 * 86_400) {
      return rounded(seconds / 86_400, "d");
    }
    if (magnitude >= 3600) {
      return rounded(seconds / 3600, "h");
    }
    if (magnitude >= 120) {
      return rounded(seconds / 60, "min");
    }
    if (magnitude >= 1 || duration.isZero()) {
      return rounded(seconds, "s");
    }
    return magnitude >= 1e-4 ? rounded(seconds * 1000, "ms") : duration.toNanos() + " ns";
  }

  /**
   * Formats a duration in the largest unit that represents it exactly, as options accept it.
   *
   * @param duration the duration
   * @return text such as {@code 7d}, {@code 90s}, {@code 250ms} or {@code 0s}
   */
  public static String of(Duration duration) {
    if (duration.toNanosPart() % NANOS_PER_MILLI != 0) {
      return inNanos(duration);
    }
    if (duration.toNanosPart() != 0) {
      return duration.toSeconds() == 0 || Math.abs(duration.toSeconds()) < Long.MAX_VALUE / 1000
          ? duration.toMillis() + "ms"
          : duration.toSeconds() + "s";
    }
    long seconds = duration.toSeconds();
    if (seconds == 0 || seconds % 60 != 0) {
      return seconds + "s";
    }
    if (seconds % 3600 != 0) {
      return seconds / 60 + "m";
    }
    return seconds % 86_400 != 0 ? seconds / 3600 + "h" : seconds / 86_400 + "d";
  }

  private static String rounded(double amount, String unit) {
    BigDecimal number = BigDecimal.valueOf(amount).setScale(1, RoundingMode.HALF_UP);
    return number.stripTrailingZeros().toPlainString() + " " + unit;
  }

  /** Falls back to seconds if the number of nanoseconds would overflow a long. */
  private static String inNanos(Duration duration) {
    return Math.abs(duration.toSeconds()) < Long.MAX_VALUE / 1_000_000_000
        ? duration.toNanos() + "ns"
        : duration.toSeconds() + "s";
  }
}
