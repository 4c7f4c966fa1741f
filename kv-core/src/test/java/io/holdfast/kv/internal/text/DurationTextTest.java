package io.holdfast.kv.internal.text;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DurationTextTest {
  @ParameterizedTest
  @CsvSource({
    "PT0S, 0s",
    "PT0.25S, 250ms",
    "PT5S, 5s",
    "PT90S, 90s",
    "PT2M, 2m",
    "PT1H, 1h",
    "PT36H, 36h",
    "P7D, 7d",
    "PT1.0005S, 1000500000ns",
    "PT-5S, -5s",
  })
  void shouldUseTheLargestExactUnit(Duration duration, String text) {
    assertEquals(text, DurationText.of(duration));
  }

  @Test
  void shouldFormatDurationsThatOverflowMilliseconds() {
    assertEquals(Long.MAX_VALUE + "s", DurationText.of(Duration.ofSeconds(Long.MAX_VALUE)));
    assertEquals(
        Long.MAX_VALUE + "s", DurationText.of(Duration.ofSeconds(Long.MAX_VALUE, 999_000_000)));
    assertEquals(Long.MAX_VALUE + "s", DurationText.of(Duration.ofSeconds(Long.MAX_VALUE, 1)));
  }

  @Test
  void shouldRoundForDisplay() {
    assertEquals("16.1 s", DurationText.display(Duration.ofNanos(16_130_157_463L)));
    assertEquals("0 s", DurationText.display(Duration.ZERO));
    assertEquals("7 ns", DurationText.display(Duration.ofNanos(7)));
    assertEquals("-250 ms", DurationText.display(Duration.ofMillis(-250)));
    assertEquals("90 s", DurationText.display(Duration.ofSeconds(90)));
    assertEquals("5 min", DurationText.display(Duration.ofMinutes(5)));
    assertEquals("1.5 h", DurationText.display(Duration.ofMinutes(90)));
    assertEquals("7 d", DurationText.display(Duration.ofDays(7)));
  }
}
