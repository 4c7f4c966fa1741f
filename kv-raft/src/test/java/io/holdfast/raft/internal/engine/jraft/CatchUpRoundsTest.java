package io.holdfast.raft.internal.engine.jraft;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("G32")
class CatchUpRoundsTest {
  private static final Duration ROUND = Duration.ofSeconds(1);

  private long lastIndex = 160;
  private long nanos;
  private final CatchUpRounds rounds = new CatchUpRounds(ROUND, () -> lastIndex, () -> nanos);

  @Test
  void shouldRequireTheWholeLogAtFirst() {
    assertEquals(0, rounds.margin());
  }

  @Test
  void shouldAllowOnlyTheEntriesOfTheLastRoundToBeMissing() {
    rounds.margin();

    assertEquals(40, marginAfter(ROUND, 40));
    assertEquals(40, marginAfter(Duration.ofMillis(1), 1), "the second of two new nodes");
    assertEquals(3, marginAfter(ROUND, 2));
    assertEquals(0, marginAfter(ROUND, 0));
  }

  @Test
  void shouldNotCountTheEntriesSinceAnEarlierChange() {
    rounds.margin();

    assertEquals(0, marginAfter(Duration.ofMinutes(1), 500));
  }

  private int marginAfter(Duration time, int entries) {
    nanos += time.toNanos();
    lastIndex += entries;
    return rounds.margin();
  }
}
