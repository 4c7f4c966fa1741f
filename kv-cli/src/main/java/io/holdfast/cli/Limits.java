package io.holdfast.cli;

import io.holdfast.kv.InvalidArgumentException;
import io.holdfast.kv.time.DurationText;
import java.time.Duration;

/** Validates option values, with errors that name the option. */
public final class Limits {
  private Limits() {}

  /** Checks that a number is within an inclusive range. */
  public static void check(String option, long found, long least, long most) {
    if (found < least || found > most) {
      throw new InvalidArgumentException(
          option + " must be " + least + " to " + most + ", got " + found);
    }
  }

  /** Checks that a duration is within an inclusive range. */
  public static void check(String option, Duration found, Duration least, Duration most) {
    if (found.compareTo(least) < 0 || found.compareTo(most) > 0) {
      throw new InvalidArgumentException(
          option
              + " must be "
              + DurationText.of(least)
              + " to "
              + DurationText.of(most)
              + ", got "
              + DurationText.of(found));
    }
  }

  /** Checks a number's lower bound. */
  public static void check(String option, long found, long least) {
    if (found < least) {
      throw new InvalidArgumentException(option + " must be at least " + least + ", got " + found);
    }
  }

  /** Checks a duration's lower bound. */
  public static void check(String option, Duration found, Duration least) {
    if (found.compareTo(least) < 0) {
      throw new InvalidArgumentException(
          option
              + " must be at least "
              + DurationText.of(least)
              + ", got "
              + DurationText.of(found));
    }
  }

  /** Checks that a value is not blank. */
  public static void checkNamed(String option, String found, String what) {
    if (found.isBlank()) {
      throw new InvalidArgumentException(option + " is empty: specify " + what);
    }
  }
}
