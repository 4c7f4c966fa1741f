package io.holdfast.net.jetstream.internal.wire;

import java.time.DateTimeException;
import java.time.Instant;
import java.time.LocalDate;
import java.time.OffsetDateTime;

/**
 * Formats and parses JetStream timestamps: RFC 3339 in UTC, with up to nine fractional digits and
 * no trailing zeros. Thread-safe.
 */
public final class Timestamps {
  /** Go's zero time, which means "not set". */
  public static final String ZERO = "0001-01-01T00:00:00Z";

  private static final long NANOS = 1_000_000_000L;
  private static final long DAY_SECONDS = 86_400;

  /** Caches the most recently formatted date. */
  private static volatile Day latestDay = new Day(0, "1970-01-01");

  private Timestamps() {}

  public static String format(Instant instant) {
    var text = new StringBuilder(30);
    append(instant.getEpochSecond(), instant.getNano(), text);
    return text.toString();
  }

  public static void append(long epochNanos, StringBuilder text) {
    append(Math.floorDiv(epochNanos, NANOS), (int) Math.floorMod(epochNanos, NANOS), text);
  }

  private static void append(long epochSecond, int nano, StringBuilder text) {
    int second = (int) Math.floorMod(epochSecond, DAY_SECONDS);
    text.append(date(Math.floorDiv(epochSecond, DAY_SECONDS))).append('T');
    two(text, second / 3600).append(':');
    two(text, second / 60 % 60).append(':');
    two(text, second % 60);
    if (nano != 0) {
      String digits = Long.toString(NANOS + nano);
      int end = digits.length();
      while (digits.charAt(end - 1) == '0') {
        end--;
      }
      text.append('.').append(digits, 1, end);
    }
    text.append('Z');
  }

  private static String date(long epochDay) {
    Day known = latestDay;
    if (known.epochDay() != epochDay) {
      known = new Day(epochDay, LocalDate.ofEpochDay(epochDay).toString());
      latestDay = known;
    }
    return known.date();
  }

  private record Day(long epochDay, String date) {}

  /**
   * Parses an RFC 3339 time into epoch nanoseconds, clamped to the range of {@code long}.
   *
   * @throws ApiError 10025 if the text is malformed
   */
  public static long parse(String text) {
    Instant instant;
    try {
      instant = OffsetDateTime.parse(text).toInstant();
    } catch (DateTimeException e) {
      throw ApiError.invalidJson("'" + text + "' is not an RFC 3339 time");
    }
    try {
      return Math.addExact(Math.multiplyExact(instant.getEpochSecond(), NANOS), instant.getNano());
    } catch (ArithmeticException e) {
      return instant.getEpochSecond() < 0 ? Long.MIN_VALUE : Long.MAX_VALUE;
    }
  }

  private static StringBuilder two(StringBuilder text, int number) {
    return number < 10 ? text.append('0').append(number) : text.append(number);
  }
}
