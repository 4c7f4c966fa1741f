package io.holdfast.schedule.internal.model;

import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;

/** Matches local times against five fields as Unix cron does, or six as Spring does. Immutable. */
final class CronPattern {
  /** The rarest day, 29 February on a given weekday, recurs within 40 years. */
  private static final int SEARCH_YEARS = 41;

  /** An expression that lists every value of every field has under 700 characters. */
  private static final int MAX_LENGTH = 4096;

  private static final Map<String, String> MACROS =
      Map.of(
          "@HOURLY",
          "0 * * * *",
          "@DAILY",
          "0 0 * * *",
          "@MIDNIGHT",
          "0 0 * * *",
          "@WEEKLY",
          "0 0 * * 0",
          "@MONTHLY",
          "0 0 1 * *",
          "@YEARLY",
          "0 0 1 1 *",
          "@ANNUALLY",
          "0 0 1 1 *");

  private final String text;
  private final BitSet seconds;
  private final BitSet minutes;
  private final BitSet hours;
  private final BitSet months;
  private final Predicate<LocalDate> days;
  private final boolean wildcardHour;

  /** Parses an expression, or throws {@link IllegalArgumentException} with the reason. */
  CronPattern(String expression) {
    if (expression.length() > MAX_LENGTH) {
      throw new IllegalArgumentException("it has more than " + MAX_LENGTH + " characters");
    }
    String written = expression.strip().toUpperCase(Locale.ROOT).replaceAll("\\s+", " ");
    if (written.matches("(CRON_)?TZ=.*")) {
      throw new IllegalArgumentException(
          "leave out the time zone, and pass it as the zone argument");
    }
    // A step needs no star, and a number may have a plus sign.
    written = written.replaceAll("(^|[ ,])/", "$1*/").replaceAll("(?<!\\w)\\+(?=\\d)", "");
    text = MACROS.getOrDefault(written, written);
    var fields = new ArrayList<>(List.of(text.split(" ", -1)));
    if (fields.size() < 5 || fields.size() > 7) {
      throw new IllegalArgumentException(
          text.isEmpty() ? "it is empty" : "expected 5 or 6 fields, got " + fields.size());
    }
    if (fields.size() == 7) {
      throw new IllegalArgumentException(
          "leave out Quartz's year, and write weekdays as names, because Quartz numbers them"
              + " differently");
    }
    boolean unix = fields.size() == 5;
    if (unix) {
      fields.add(0, "0");
    }
    seconds = CronField.SECOND.parse(fields.get(0), unix);
    minutes = CronField.MINUTE.parse(fields.get(1), unix);
    hours = CronField.HOUR.parse(fields.get(2), unix);
    months = CronField.MONTH.parse(fields.get(4), unix);
    days = CronDays.of(fields.get(3), fields.get(5), unix);
    wildcardHour = fields.get(2).startsWith("*");
  }

  boolean hasWildcardHour() {
    return wildcardHour;
  }

  /** Returns the first match strictly after {@code time}, or empty if no date ever matches. */
  Optional<LocalDateTime> after(LocalDateTime time) {
    LocalDateTime next = time.withNano(0).plusSeconds(1);
    while (next.getYear() <= time.getYear() + SEARCH_YEARS) {
      if (!months.get(next.getMonthValue()) || !days.test(next.toLocalDate())) {
        next = next.toLocalDate().plusDays(1).atStartOfDay();
      } else if (!hours.get(next.getHour())) {
        next = next.truncatedTo(ChronoUnit.HOURS).plusHours(1);
      } else if (!minutes.get(next.getMinute())) {
        next = next.truncatedTo(ChronoUnit.MINUTES).plusMinutes(1);
      } else if (!seconds.get(next.getSecond())) {
        next = next.plusSeconds(1);
      } else {
        return Optional.of(next);
      }
    }
    return Optional.empty();
  }

  @Override
  public String toString() {
    return text;
  }
}
