package io.holdfast.schedule.internal.model;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.kv.InvalidArgumentException;
import java.time.Instant;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class CronTicksTest {
  private static final ZoneId BERLIN = ZoneId.of("Europe/Berlin");

  /** The first {@code count} ticks after {@code from}, as the clock on the wall shows them. */
  private static List<String> ticks(String expression, String from, int count) {
    Ticks ticks = CronTicks.of("report", expression, BERLIN);
    var found = new ArrayList<String>();
    Instant tick = ZonedDateTime.parse(from).toInstant();
    for (int i = 0; i < count; i++) {
      tick = ticks.after(tick);
      var shown = tick.atZone(BERLIN);
      found.add(shown.toLocalDateTime() + " " + shown.getOffset());
    }
    return found;
  }

  @ParameterizedTest
  @CsvSource({
    "30 3 * * MON-FRI, 2026-07-06T03:30 +02:00",
    "15 30 3 * * MON-FRI, 2026-07-06T03:30:15 +02:00",
    "@daily, 2026-07-04T00:00 +02:00",
    "0 0 0 L * *, 2026-07-31T00:00 +02:00",
    "0 0 29 2 *, 2028-02-29T00:00 +01:00",
  })
  void shouldAcceptUnixAndSpringCronSyntax(String expression, String first) {
    assertEquals(List.of(first), ticks(expression, "2026-07-03T12:00+02:00", 1));
  }

  /** Clocks go from 02:00 to 03:00 on 29 March 2026. */
  @Test
  void shouldRunATickInADaylightSavingGapRightAfterTheGap() {
    assertEquals(
        List.of("2026-03-28T02:30 +01:00", "2026-03-29T03:00 +02:00", "2026-03-30T02:30 +02:00"),
        ticks("30 2 * * *", "2026-03-28T00:00+01:00", 3));
  }

  /** Clocks go from 03:00 to 02:00 on 25 October 2026. */
  @Test
  void shouldRunATickInADaylightSavingOverlapOnlyOnce() {
    assertEquals(
        List.of("2026-10-25T02:30 +02:00", "2026-10-26T02:30 +01:00"),
        ticks("30 2 * * *", "2026-10-25T00:00+02:00", 2));
    assertEquals(
        List.of("2026-10-26T02:30 +01:00"),
        ticks("30 2 * * *", "2026-10-25T02:10+01:00", 1),
        "seen from within the second of the two hours");
  }

  @Test
  void shouldFollowTheWallClockAcrossDaylightSavingForHourlyJobs() {
    assertEquals(
        List.of("2026-03-29T01:30 +01:00", "2026-03-29T03:00 +02:00", "2026-03-29T03:30 +02:00"),
        ticks("*/30 * * * *", "2026-03-29T01:00+01:00", 3));
    assertEquals(
        List.of(
            "2026-10-25T02:30 +02:00",
            "2026-10-25T02:00 +01:00",
            "2026-10-25T02:30 +01:00",
            "2026-10-25T03:00 +01:00"),
        ticks("*/30 * * * *", "2026-10-25T02:00+02:00", 4));
  }

  @Test
  void shouldAlignTicksToWholeSeconds() {
    assertEquals(
        List.of("2026-07-03T12:00:01 +02:00", "2026-07-03T12:00:02 +02:00"),
        ticks("* * * * * *", "2026-07-03T12:00:00.3+02:00", 2));
    assertEquals(
        List.of("2026-07-03T03:00:01 +02:00"),
        ticks("* * 3 * * *", "2026-07-03T03:00:00.3+02:00", 1));
  }

  /** A leader that starts in the middle must find the same ticks as its predecessor. */
  @ParameterizedTest
  @ValueSource(strings = {"30 2 * * *", "*/20 * * * *", "0 2,3 * * *", "15 */2 * * *"})
  void shouldComputeTheSameTicksFromAnyStartTime(String expression) {
    Ticks ticks = CronTicks.of("report", expression, BERLIN);
    for (String day : List.of("2026-03-29T00:00+01:00", "2026-10-25T00:00+02:00")) {
      Instant begin = ZonedDateTime.parse(day).toInstant();
      Instant tick = ticks.after(begin);
      for (int minute = 0; minute < 48 * 60; minute++) {
        Instant from = begin.plusSeconds(60L * minute);
        if (!from.isBefore(tick)) {
          tick = ticks.after(tick);
        }
        assertEquals(tick, ticks.after(from), "seen from " + from.atZone(BERLIN));
      }
    }
  }

  @ParameterizedTest
  @CsvSource({
    "0 25 * * *, the hour must be 0 to 23",
    "every day, 'expected 5 or 6 fields, got 2'",
    "'', it is empty",
    "0 0 12 1/1 * ? *, leave out Quartz's year",
    "*/0 * * * *, must be at least 1",
    "0 0 31 2 *, it never matches any date",
    "0 3|4 * * *, ''",
    "0 3 * 2 1-/, ''",
    "0 0 1 31W 6 *, it never matches any date"
  })
  void shouldNameTheJobExpressionAndSyntaxInAParseError(String expression, String why) {
    var refusal =
        assertThrows(
            InvalidArgumentException.class, () -> CronTicks.of("report", expression, BERLIN));

    String message = String.valueOf(refusal.getMessage());
    for (String part : List.of("job 'report'", "'" + expression + "'", why, "minute hour")) {
      assertTrue(message.contains(part), "'" + part + "' is not in: " + message);
    }
  }

  @Test
  void shouldLimitTheLengthOfAnExpression() {
    String longest = "1,".repeat(2043) + "11 * * * *";
    assertEquals(
        Instant.ofEpochSecond(60), CronTicks.of("j", longest, ZoneOffset.UTC).after(Instant.EPOCH));

    String error =
        assertThrows(
                InvalidArgumentException.class,
                () -> CronTicks.of("j", longest + " ", ZoneOffset.UTC))
            .getMessage();

    assertTrue(error.length() < 500 && error.contains("more than 4096 characters"), error);
  }
}
