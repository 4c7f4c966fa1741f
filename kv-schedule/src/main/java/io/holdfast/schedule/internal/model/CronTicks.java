package io.holdfast.schedule.internal.model;

import com.cronutils.model.Cron;
import com.cronutils.model.CronType;
import com.cronutils.model.definition.CronDefinitionBuilder;
import com.cronutils.model.field.CronFieldName;
import com.cronutils.model.time.ExecutionTime;
import com.cronutils.parser.CronParser;
import io.holdfast.kv.InvalidArgumentException;
import io.holdfast.schedule.Job;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.temporal.ChronoUnit;
import java.util.Optional;

/**
 * The ticks of a cron expression in a time zone. Immutable.
 *
 * <p>The library only matches local times. This class handles daylight saving changes as cron does.
 * A job with fixed hours runs once: right after the change if its time is skipped, and at the first
 * occurrence if its time repeats. A job with a wildcard hour follows the wall clock.
 */
public final class CronTicks implements Ticks {
  private final ExecutionTime times;
  private final ZoneId zone;
  private final boolean everyHour;

  private CronTicks(Cron cron, ZoneId zone) {
    this.times = ExecutionTime.forCron(cron);
    this.zone = zone;
    this.everyHour = cron.retrieve(CronFieldName.HOUR).getExpression().asString().startsWith("*");
  }

  /** Parses an expression as described in {@link Job#cron}. */
  public static Ticks of(String job, String expression, ZoneId zone) {
    var type = expression.strip().split("\\s+", -1).length == 5 ? CronType.UNIX : CronType.SPRING53;
    CronTicks ticks;
    boolean matches;
    try {
      var parser = new CronParser(CronDefinitionBuilder.instanceDefinitionFor(type));
      ticks = new CronTicks(parser.parse(expression), zone);
      matches = ticks.match(LocalDateTime.of(2000, 1, 1, 0, 0)).isPresent();
    } catch (RuntimeException error) {
      // The library throws various exceptions for bad input, some only on first evaluation.
      throw invalid(job, expression, String.valueOf(error.getMessage()));
    }
    if (!matches) {
      throw invalid(job, expression, "it never matches any date");
    }
    return ticks;
  }

  private static InvalidArgumentException invalid(String job, String expression, String why) {
    return new InvalidArgumentException(
        "job '"
            + job
            + "': cron expression '"
            + expression
            + "' is invalid: "
            + why
            + ". Use 'minute hour day-of-month month day-of-week', such as '30 3 * *"
            + " MON-FRI', optionally with seconds first, or @hourly, @daily, @weekly,"
            + " @monthly or @yearly");
  }

  @Override
  public Instant after(Instant time) {
    return everyHour ? nextByWallClock(time) : nextOncePerDay(time);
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
    return match(local)
        .orElseThrow(() -> new IllegalStateException("the cron expression has no future match"));
  }

  /** Finds the next match. Truncates to seconds, since the library would keep the fraction. */
  private Optional<LocalDateTime> match(LocalDateTime after) {
    var second = after.truncatedTo(ChronoUnit.SECONDS).atZone(ZoneOffset.UTC);
    return times.nextExecution(second).map(found -> found.toLocalDateTime());
  }
}
