package io.holdfast.net.server.internal.jetstream.wire;

import java.time.DateTimeException;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;

/**
 * Formats and parses JetStream timestamps: RFC 3339 in UTC, with up to nine fractional digits and
 * no trailing zeros. Thread-safe.
 */
public final class Timestamps {
  /** Go's zero time, which means "not set". */
  public static final String ZERO = "0001-01-01T00:00:00Z";

  private static final long NANOS = 1_000_000_000L;

  private Timestamps() {}

  public static String format(Instant instant) {
    return DateTimeFormatter.ISO_OFFSET_DATE_TIME.format(instant.atOffset(ZoneOffset.UTC));
  }

  public static String format(long epochNanos) {
    return format(Instant.ofEpochSecond(0, epochNanos));
  }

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
}
