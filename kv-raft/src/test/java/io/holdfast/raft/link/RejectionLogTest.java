package io.holdfast.raft.link;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class RejectionLogTest {
  private final RejectionLog log = new RejectionLog();

  @Test
  void shouldLogARepeatedRejectionOnceAMinute() {
    assertTrue(log.shouldLog("n1: replaced", 0));
    assertTrue(log.shouldLog("n2: replaced", 0));
    assertFalse(log.shouldLog("n1: replaced", TimeUnit.SECONDS.toNanos(59)));
    assertTrue(log.shouldLog("n1: replaced", TimeUnit.SECONDS.toNanos(60)));
    assertFalse(log.shouldLog("n1: replaced", TimeUnit.SECONDS.toNanos(61)));
  }

  @Test
  void shouldEvictTheOldestRejectionsWhenTooManyAreTracked() {
    for (int stranger = 0; stranger < 1_000; stranger++) {
      assertTrue(log.shouldLog("stranger " + stranger, 0));
    }
    assertTrue(log.shouldLog("stranger 0", 0), "it has forgotten the first ones");
  }
}
