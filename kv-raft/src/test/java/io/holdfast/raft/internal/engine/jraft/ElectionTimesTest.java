package io.holdfast.raft.internal.engine.jraft;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.testkit.Eventually;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class ElectionTimesTest {
  private static final Duration TIMEOUT = Duration.ofMillis(10);

  private final ElectionTimes times = new ElectionTimes(TIMEOUT);

  @Test
  void shouldForgetASlowVoteAfterOneTimeout() {
    times.written(System.nanoTime() - Duration.ofSeconds(6).toNanos());
    Eventually.pass(TIMEOUT.multipliedBy(2));

    assertEquals(0, times.deafMillis());
    assertEquals(0, times.backoffMillis());
  }

  @Test
  void shouldBackOffWithinABoundUntilALeaderIsKnown() {
    times.becameCandidate();
    assertEquals(0, times.backoffMillis());
    times.becameCandidate();
    assertTrue(times.backoffMillis() > 0);
    for (int i = 0; i < 100; i++) {
      times.becameCandidate();
    }
    assertEquals(14 * TIMEOUT.toMillis(), times.backoffMillis());

    times.leaderKnown();

    assertEquals(0, times.backoffMillis());
  }
}
