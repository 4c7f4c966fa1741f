package io.holdfast.schedule.internal.model;

import java.time.LocalDate;
import java.util.BitSet;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Parses the two day fields, including the forms that depend on the month: L, W and #. */
final class CronDays {
  private CronDays() {}

  /** Returns a test for the days that the fields select. */
  static Predicate<LocalDate> of(String daysOfMonth, String daysOfWeek, boolean unix) {
    Predicate<LocalDate> ofMonth = anyOf(daysOfMonth, CronDays::dayOfMonth);
    Predicate<LocalDate> ofWeek = anyOf(daysOfWeek, term -> dayOfWeek(term, unix));
    // Unix cron looks only at the first character, so a star with a step is a wildcard too.
    boolean either = unix && !isWildcard(daysOfMonth) && !isWildcard(daysOfWeek);
    return either ? ofMonth.or(ofWeek) : ofMonth.and(ofWeek);
  }

  private static boolean isWildcard(String field) {
    return field.startsWith("*") || field.startsWith("?");
  }

  private static Predicate<LocalDate> anyOf(
      String field, Function<String, Predicate<LocalDate>> term) {
    return Stream.of(field.split(",", -1)).map(term).reduce(Predicate::or).orElseThrow();
  }

  private static Predicate<LocalDate> dayOfMonth(String term) {
    if (term.equals("LW")) {
      return date -> isWorkday(date) && daysLeft(date) <= (weekday(date) == 5 ? 2 : 0);
    }
    if (term.equals("L") || term.startsWith("L-")) {
      int offset = term.equals("L") ? 0 : CronField.DAY_OF_MONTH.value(term.substring(2));
      return date -> daysLeft(date) == offset;
    }
    if (term.endsWith("W")) {
      int day = CronField.DAY_OF_MONTH.value(term.substring(0, term.length() - 1));
      return date ->
          day <= date.lengthOfMonth() && date.equals(nearestWorkday(date.withDayOfMonth(day)));
    }
    BitSet days = CronField.DAY_OF_MONTH.parse(term, false);
    return date -> days.get(date.getDayOfMonth());
  }

  private static Predicate<LocalDate> dayOfWeek(String term, boolean unix) {
    if (term.equals("L") && !unix) {
      return date -> weekday(date) == 0; // The last day of Spring's week.
    }
    if (term.endsWith("L")) {
      int day = CronField.DAY_OF_WEEK.value(term.substring(0, term.length() - 1)) % 7;
      return date -> weekday(date) == day && daysLeft(date) < 7;
    }
    if (term.matches("\\w+#[1-5]")) {
      int day = CronField.DAY_OF_WEEK.value(term.substring(0, term.length() - 2)) % 7;
      int week = term.charAt(term.length() - 1) - '1';
      return date -> weekday(date) == day && (date.getDayOfMonth() - 1) / 7 == week;
    }
    BitSet days = CronField.DAY_OF_WEEK.parse(term, unix);
    return date -> days.get(weekday(date));
  }

  private static LocalDate nearestWorkday(LocalDate date) {
    return switch (date.getDayOfWeek()) {
      case SATURDAY -> date.plusDays(date.getDayOfMonth() == 1 ? 2 : -1);
      case SUNDAY -> date.plusDays(1);
      default -> date;
    };
  }

  private static boolean isWorkday(LocalDate date) {
    return date.getDayOfWeek().getValue() <= 5;
  }

  /** Returns 0 for Sunday to 6 for Saturday. */
  private static int weekday(LocalDate date) {
    return date.getDayOfWeek().getValue() % 7;
  }

  private static int daysLeft(LocalDate date) {
    return date.lengthOfMonth() - date.getDayOfMonth();
  }
}
