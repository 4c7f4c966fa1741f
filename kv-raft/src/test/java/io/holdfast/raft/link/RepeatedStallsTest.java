package io.holdfast.raft.link;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class RepeatedStallsTest {
  private final RepeatedStalls stalls = new RepeatedStalls();

  @Test
  void shouldWarnOfRepeatedStallsOnceAMinute() {
    assertEquals(
        List.of(105, 170),
        Stream.of(0, 100, 105, 110, 160, 170, 300)
            .filter(second -> stalls.warnsOf(TimeUnit.SECONDS.toNanos(second)))
            .toList());
  }

  @Test
  void shouldNotCountAStallBeforeAReset() {
    assertFalse(stalls.warnsOf(0));
    stalls.reset();
    assertFalse(stalls.warnsOf(1));
  }
}
