package io.holdfast.schedule.internal.model;

import java.util.BitSet;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The values of one cron field: lists of numbers, names, ranges and steps. */
enum CronField {
  SECOND(0, 59, ""),
  MINUTE(0, 59, ""),
  HOUR(0, 23, ""),
  DAY_OF_MONTH(1, 31, ""),
  MONTH(1, 12, "JAN FEB MAR APR MAY JUN JUL AUG SEP OCT NOV DEC"),
  /** Sunday is 0 or 7. */
  DAY_OF_WEEK(0, 7, "MON TUE WED THU FRI SAT SUN");

  private static final Pattern TERM =
      Pattern.compile("(?:[*?]|(\\w+)(?:-(\\w+))?)(?:/(\\d{1,4}))?");

  private final int min;
  private final int max;
  private final String names;

  CronField(int min, int max, String names) {
    this.min = min;
    this.max = max;
    this.names = names;
  }

  /**
   * Parses a field in upper case. A range may wrap around, as in {@code NOV-FEB}.
   *
   * @param unix whether the week starts on Sunday, as in Unix cron, instead of on Monday
   */
  BitSet parse(String field, boolean unix) {
    var values = new BitSet();
    for (String term : field.split(",", -1)) {
      Matcher parts = TERM.matcher(term);
      if (!parts.matches()) {
        throw new IllegalArgumentException("'" + term + "' is not a valid " + this);
      }
      boolean stepped = parts.group(3) != null;
      int step = stepped ? Integer.parseInt(parts.group(3)) : 1;
      if (step == 0) {
        throw new IllegalArgumentException("the step of '" + term + "' must be at least 1");
      }
      int first = this == DAY_OF_WEEK && !unix ? 1 : min;
      int last = max;
      if (parts.group(1) != null) {
        first = value(parts.group(1));
        boolean range = parts.group(2) != null;
        last = range ? value(parts.group(2)) : stepped ? max : first;
        if (this == DAY_OF_WEEK && first == 7 && (range ? last != 7 : unix && stepped)) {
          first = 0;
        }
      }
      int cycle = this == DAY_OF_WEEK ? 7 : max - min + 1;
      for (int each = first; each <= (last < first ? last + cycle : last); each += step) {
        values.set(min + (each - min) % cycle);
      }
    }
    return values;
  }

  /** Parses one number or name. */
  int value(String text) {
    int named = List.of(names.split(" ", -1)).indexOf(text);
    if (named >= 0 && !text.isEmpty()) {
      return named + 1;
    }
    int value = text.matches("\\d{1,4}") ? Integer.parseInt(text) : -1;
    if (value < min || value > max) {
      throw new IllegalArgumentException(
          "the %s must be %s to %s, got '%s'".formatted(this, min, max, text));
    }
    return value;
  }

  @Override
  public String toString() {
    return name().toLowerCase(Locale.ROOT).replace('_', ' ');
  }
}
