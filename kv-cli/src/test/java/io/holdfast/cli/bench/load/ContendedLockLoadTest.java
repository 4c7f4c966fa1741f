package io.holdfast.cli.bench.load;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.cli.bench.target.BenchLock;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.locks.ReentrantLock;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("extended")
class ContendedLockLoadTest {
  /** Long enough for two of the callers to get a turn on a machine that is busy. */
  private static final Duration ROUND = Duration.ofSeconds(2);

  private record FairLock(ReentrantLock lock) implements BenchLock {
    @Override
    public void acquire() throws InterruptedException {
      lock.lockInterruptibly();
    }

    @Override
    public void release() {
      lock.unlock();
    }
  }

  @Test
  void shouldReportNoOverlappingHoldersForACorrectLock() throws Exception {
    var lock = new FairLock(new ReentrantLock(true));
    try (var load = new ContendedLockLoad(List.of(lock, lock, lock), () -> {})) {
      RoundResult result = load.round(ROUND);

      assertEquals(0.0, result.figure(Metric.TWO_HOLDERS));
      assertTrue(result.figure(Metric.RATE) > 0);
      assertTrue(result.figure(Metric.FAIRNESS) >= 1);
    }
  }

  @Test
  void shouldDetectTwoSimultaneousHolders() {
    var holders = new HolderTracker();
    holders.entered(0);
    holders.entered(1);
    holders.leaving();
    holders.leaving();
    holders.entered(1);

    assertEquals(1, holders.twoAtOnce());
    assertEquals(2, holders.handOffs());
  }
}
