package io.holdfast.cli.support;

import io.holdfast.kv.InvalidArgumentException;
import io.holdfast.kv.internal.text.DurationText;
import java.time.Duration;

/** Validates option values, with errors that name the option. */
public final class Limits {
  private Limits() {}

  /** Checks that a number is within an inclusive range. */
  public static void check(String option, long found, long min, long max) {
    if (found < min || found > max) {
      throw new InvalidArgumentException(
          option + " must be " + min + " to " + max + ", got " + found);
    }
  }

  /** Checks that a duration is within an inclusive range. */
  public static void check(String option, Duration found, Duration min, Duration max) {
    if (found.compareTo(min) < 0 || found.compareTo(max) > 0) {
      throw new InvalidArgumentException(
          option
              + " must be "
              + DurationText.of(min)
              + " to "
              + DurationText.of(max)
              + ", got "
              + DurationText.of(found));
    }
  }

  /** Checks a number's lower bound. */
  public static void check(String option, long found, long min) {
    if (found < min) {
      throw new InvalidArgumentException(option + " must be at least " + min + ", got " + found);
    }
  }

  /** Checks a duration's lower bound. */
  public static void check(String option, Duration found, Duration min) {
    if (found.compareTo(min) < 0) {
      throw new InvalidArgumentException(
          option + " must be at least " + DurationText.of(min) + ", got " + DurationText.of(found));
    }
  }

  /** Checks that a value is not blank. */
  public static void checkNamed(String option, String found, String what) {
    if (found.isBlank()) {
      throw new InvalidArgumentException(option + " is empty: specify " + what);
    }
  }
}
