package io.holdfast.net.server.internal.jetstream.wire;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class TimestampsTest {
  @ParameterizedTest
  @CsvSource({
    "0, 1970-01-01T00:00:00Z",
    "-1, 1969-12-31T23:59:59.999999999Z",
    "1000, 1970-01-01T00:00:00.000001Z",
    "1700000000120000000, 2023-11-14T22:13:20.12Z"
  })
  void shouldWriteTimesAsGoDoes(long epochNanos, String text) {
    assertEquals(text, Timestamps.format(epochNanos));
    assertEquals(epochNanos, Timestamps.parse(text));
  }
}
