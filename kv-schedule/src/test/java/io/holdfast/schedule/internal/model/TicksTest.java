package io.holdfast.schedule.internal.model;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.holdfast.kv.InvalidArgumentException;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class TicksTest {
  private static final Ticks TEN_MINUTES = Ticks.every("poll", Duration.ofMinutes(10));

  private static Instant at(String time) {
    return Instant.parse("2026-01-01T" + time + "Z");
  }

  @Test
  void shouldBeDueAtMultiplesOfThePeriodInEveryProcess() {
    assertEquals(at("00:10:00"), TEN_MINUTES.after(at("00:00:00")));
    assertEquals(at("00:10:00"), TEN_MINUTES.after(at("00:09:59.999999999")));
    assertEquals(Instant.EPOCH, TEN_MINUTES.after(Instant.EPOCH.minusNanos(1)));
  }

  @Test
  void shouldFindTheLatestTickWithoutIteratingOverAllTicks() {
    Ticks night = CronTicks.of("night", "* * 3 * * *", ZoneOffset.UTC);

    assertEquals(at("00:50:00"), TEN_MINUTES.newest(Instant.EPOCH, at("00:59:59")));
    assertEquals(at("00:50:00"), TEN_MINUTES.newest(at("00:49:59"), at("00:50:00")));
    assertEquals(at("03:59:59"), night.newest(Instant.EPOCH, at("23:00:00")));
  }

  @Test
  void shouldReturnNullForAnIntervalWithoutTicks() {
    assertNull(TEN_MINUTES.newest(at("00:50:00"), at("00:59:59")));
    assertNull(TEN_MINUTES.newest(at("00:50:00"), at("00:50:00")));
    assertNull(TEN_MINUTES.newest(at("00:50:00"), at("00:10:00")), "a clock that is behind");
  }

  @Test
  void shouldCountTicksUpToALimit() {
    assertEquals(0, TEN_MINUTES.count(at("00:50:00"), at("00:59:59")));
    assertEquals(2, TEN_MINUTES.count(at("00:30:00"), at("00:50:00")));
    assertEquals(Ticks.MAX_COUNTED, TEN_MINUTES.count(Instant.EPOCH, at("00:50:00")));
  }

  @ParameterizedTest
  @ValueSource(strings = {"PT0.999S", "PT0S", "PT-1S", "PT1.0000001S"})
  void shouldRejectATooShortOrTooPrecisePeriod(Duration period) {
    assertThrows(InvalidArgumentException.class, () -> Ticks.every("poll", period));
  }
}
