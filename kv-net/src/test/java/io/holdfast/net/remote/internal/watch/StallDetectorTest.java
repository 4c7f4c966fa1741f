package io.holdfast.net.remote.internal.watch;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

class StallDetectorTest {
  private int progress;
  private final StallDetector stalls = new StallDetector(() -> progress++);

  private void stallAndRedeliver(long revision) {
    assertFalse(stalls.idleAt(revision));
    assertTrue(stalls.idleAt(revision));
    stalls.reset();
    stalls.delivered(1);
  }

  @Test
  void shouldDetectAConsumerThatWaitsAtEveryOtherEntry() {
    stalls.delivered(1);
    assertFalse(stalls.idleAt(2));
    stalls.delivered(3);
    assertTrue(stalls.idleAt(4));
  }

  @Test
  void shouldAcceptAHeartbeatBeforeEachDelivery() {
    for (int revision = 10; revision < 20; revision++) {
      assertFalse(stalls.idleAt(revision - 1));
      stalls.delivered(revision);
    }
  }

  @Test
  void shouldReportProgressOnlyWhileEachStallIsAtALaterRevision() {
    stallAndRedeliver(10);
    stallAndRedeliver(20);
    assertEquals(4, progress);

    stallAndRedeliver(20);
    assertEquals(4, progress);
  }
}
