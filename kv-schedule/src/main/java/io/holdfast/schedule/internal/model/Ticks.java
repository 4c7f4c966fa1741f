package io.holdfast.schedule.internal.model;

import io.holdfast.kv.InvalidArgumentException;
import io.holdfast.kv.internal.text.DurationText;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import org.jspecify.annotations.Nullable;

/** A job's schedule. Ticks are the same in every process and at least a second apart. Immutable. */
public interface Ticks {
  /** Caps counting, so that a frequent job is cheap to resume after a long outage. */
  int MAX_COUNTED = 1_000;

  /** Begins the description of a fixed rate. */
  String EVERY = "every ";

  /** Returns the first tick strictly after {@code time}. */
  Instant after(Instant time);

  /** Describes the schedule. The text is stored, and a different one counts as a new schedule. */
  String description();

  /**
   * Returns ticks at multiples of {@code period} since the epoch, so that all processes agree
   * regardless of when they started.
   */
  static Ticks every(String job, Duration period) {
    if (period.compareTo(Duration.ofSeconds(1)) < 0 || period.toNanosPart() % 1_000_000 != 0) {
      throw new InvalidArgumentException(
          "job '"
              + job
              + "': the period must be at least one second, in whole milliseconds, got "
              + DurationText.of(period));
    }
    long millis = period.toMillis();
    return new Ticks() {
      @Override
      public Instant after(Instant time) {
        return Instant.ofEpochMilli((Math.floorDiv(time.toEpochMilli(), millis) + 1) * millis);
      }

      @Override
      public String description() {
        return EVERY + period;
      }
    };
  }

  /** Reverses {@link #description}. Returns null for any other text. */
  static @Nullable Ticks parse(String job, String schedule) {
    try {
      if (schedule.startsWith(EVERY)) {
        return every(job, Duration.parse(schedule.substring(EVERY.length())));
      }
      int in = schedule.lastIndexOf(" in ");
      return in < 0
          ? null
          : CronTicks.of(
              job, schedule.substring(0, in), ZoneId.of(schedule.substring(in + " in ".length())));
    } catch (DateTimeException | ArithmeticException | InvalidArgumentException foreign) {
      return null;
    }
  }

  /**
   * Returns the first tick in {@code (from, to]} that {@code other} also has, or null. Gives up
   * after {@link #MAX_COUNTED} misses.
   */
  default @Nullable Instant firstShared(Ticks other, Instant from, Instant to) {
    Instant tick = after(from);
    for (int i = 0; i < MAX_COUNTED && !tick.isAfter(to); i++) {
      Instant theirs = other.after(tick.minusMillis(1));
      if (theirs.equals(tick)) {
        return tick;
      }
      tick = after(theirs.minusMillis(1));
    }
    return null;
  }

  /** Counts the ticks in {@code (from, to]}, up to {@link #MAX_COUNTED}. */
  default int count(Instant from, Instant to) {
    int count = 0;
    for (Instant tick = after(from); count < MAX_COUNTED && !tick.isAfter(to); tick = after(tick)) {
      count++;
    }
    return count;
  }

  /**
   * Returns the latest tick in {@code (from, to]}, or null. Searches backwards in doubling steps,
   * since {@code from} may be long ago.
   */
  default @Nullable Instant newest(Instant from, Instant to) {
    if (!from.isBefore(to)) {
      return null;
    }
    Duration whole = Duration.between(from, to);
    for (var back = Duration.ofSeconds(1); ; back = back.multipliedBy(2)) {
      boolean all = back.compareTo(whole) >= 0;
      Instant tick = after(all ? from : to.minus(back));
      if (!tick.isAfter(to)) {
        return last(tick, to);
      }
      if (all) {
        return null;
      }
    }
  }

  private Instant last(Instant tick, Instant to) {
    Instant last = tick;
    for (Instant next = after(tick); !next.isAfter(to); next = after(next)) {
      last = next;
    }
    return last;
  }
}
