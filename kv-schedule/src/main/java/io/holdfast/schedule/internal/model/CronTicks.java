package io.holdfast.schedule.internal.model;

import io.holdfast.kv.InvalidArgumentException;
import io.holdfast.kv.internal.text.Excerpt;
import io.holdfast.schedule.Job;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.ZoneId;

/**
 * The ticks of a cron expression in a time zone. Immutable.
 *
 * <p>Daylight saving changes are handled as cron does. A job with fixed hours runs once: right
 * after the change if its time is skipped, and at the first occurrence if its time repeats. A job
 * with a wildcard hour follows the wall clock.
 */
public final class CronTicks implements Ticks {
  private final CronPattern pattern;
  private final ZoneId zone;

  private CronTicks(CronPattern pattern, ZoneId zone) {
    this.pattern = pattern;
    this.zone = zone;
  }

  /** Parses an expression as described in {@link Job#cron}. */
  public static Ticks of(String job, String expression, ZoneId zone) {
    CronPattern pattern;
    try {
      pattern = new CronPattern(expression);
    } catch (IllegalArgumentException e) {
      throw invalid(job, expression, String.valueOf(e.getMessage()));
    }
    if (pattern.after(LocalDateTime.of(2000, 1, 1, 0, 0)).isEmpty()) {
      throw invalid(job, expression, "it never matches any date");
    }
    return new CronTicks(pattern, zone);
  }

  private static InvalidArgumentException invalid(String job, String expression, String why) {
    return new InvalidArgumentException(
        "job '"
            + job
            + "': cron expression '"
            + Excerpt.of(expression)
            + "' is invalid: "
            + Excerpt.ofMessage(why)
            + ". Use 'minute hour day-of-month month day-of-week', such as '30 3 * *"
            + " MON-FRI', optionally with seconds first, or @hourly, @daily, @weekly,"
            + " @monthly or @yearly");
  }

  @Override
  public Instant after(Instant time) {
    return pattern.hasWildcardHour() ? nextByWallClock(time) : nextOncePerDay(time);
  }

  private Instant nextOncePerDay(Instant time) {
    var rules = zone.getRules();
    var local = LocalDateTime.ofInstant(time, zone);
    while (true) {
      local = next(local);
      var change = rules.getTransition(local);
      // In an overlap, atZone picks the earlier instant.
      Instant tick =
          change != null && change.isGap() ? change.getInstant() : local.atZone(zone).toInstant();
      if (tick.isAfter(time)) {
        return tick;
      }
    }
  }

  private Instant nextByWallClock(Instant time) {
    var rules = zone.getRules();
    var offset = rules.getOffset(time);
    var local = LocalDateTime.ofInstant(time, offset);
    var change = rules.nextTransition(time);
    Instant tick = next(local).toInstant(offset);
    while (change != null && !tick.isBefore(change.getInstant())) {
      // Continue with the new offset; the instant of the transition itself may match.
      tick = next(change.getDateTimeAfter().minusNanos(1)).toInstant(change.getOffsetAfter());
      change = rules.nextTransition(change.getInstant());
    }
    return tick;
  }

  private LocalDateTime next(LocalDateTime local) {
    return pattern
        .after(local)
        .orElseThrow(() -> new IllegalStateException("the cron expression has no future match"));
  }

  @Override
  public String description() {
    return pattern + " in " + zone.normalized();
  }
}
