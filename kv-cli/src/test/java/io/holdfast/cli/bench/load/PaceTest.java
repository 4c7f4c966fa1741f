package io.holdfast.cli.bench.load;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.Random;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class PaceTest {
  /** A late caller's latency counts from the scheduled time of its send. */
  @Test
  void shouldReturnTheScheduledSendTimeEvenWhenLate() {
    long start = System.nanoTime() - TimeUnit.SECONDS.toNanos(10);
    Pace pace = Pace.open(start, 1_000);

    assertEquals(start, pace.awaitTurn());
    assertEquals(start + 1_000_000, pace.awaitTurn());
    assertEquals(start + 2_000_000, pace.awaitTurn());
  }

  @Test
  void shouldSpaceRandomArrivalsExponentially() {
    long end = System.nanoTime();
    long previous = end - TimeUnit.SECONDS.toNanos(10);
    Pace pace = Pace.random(previous, end, 1_000, new Random(1));
    int arrivals = 0;
    int longGaps = 0;

    for (long due = pace.awaitTurn(); due - end < 0; due = pace.awaitTurn()) {
      arrivals++;
      longGaps += due - previous > 1_000_000 ? 1 : 0;
      previous = due;
    }

    assertEquals(10_000, arrivals, 400);
    assertEquals(10_000 / Math.E, longGaps, 200);
  }

  @Test
  void shouldWaitUntilTheScheduledSendTime() {
    long start = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(20);

    long due = Pace.open(start, 1_000).awaitTurn();

    assertEquals(start, due);
    assertTrue(System.nanoTime() - start >= 0);
  }
}
