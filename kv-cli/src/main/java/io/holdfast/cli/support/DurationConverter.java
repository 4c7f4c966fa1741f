package io.holdfast.cli.support;

import io.holdfast.kv.internal.text.DurationText;
import io.holdfast.kv.internal.text.Excerpt;
import java.time.Duration;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/** Parses durations such as {@code 250ms}, {@code 5s}, {@code 2m}, {@code 1h} and {@code 7d}. */
public final class DurationConverter implements ITypeConverter<Duration> {
  private static final Duration MAX = Duration.ofDays(999_999_999);

  @Override
  public Duration convert(String text) {
    // Options are used as milliseconds, so reject values that would be truncated or overflow.
    Duration value = DurationText.parse(text).orElse(null);
    if (value == null ? text.matches("\\d+(ns|us|ms|[smhd])") : value.compareTo(MAX) > 0) {
      throw new TypeConversionException(
          "'%s' is too long: use at most %s, and 18 digits"
              .formatted(Excerpt.of(text), DurationText.of(MAX)));
    }
    if (value == null || value.toNanosPart() % 1_000_000 != 0) {
      throw new TypeConversionException(
          "'"
              + Excerpt.of(text)
              + "' is not a duration: use a value such as 250ms, 5s, 2m, 1h or 7d");
    }
    return value;
  }
}
