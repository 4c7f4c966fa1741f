package io.holdfast.election;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.kv.Bytes;
import io.holdfast.kv.store.InMemoryStore;
import io.holdfast.locks.LocksOptions;
import io.holdfast.testkit.simulation.VirtualScheduler;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** Tests the cost of leading a thousand elections in one process. */
class ManyElectionsTest {
  private static final int ELECTIONS = 1_000;
  private static final long BYTES = 4L * 1024 * 1024;

  private final VirtualScheduler time = new VirtualScheduler(1);
  private final Elections elections =
      Elections.on(
          InMemoryStore.open(time),
          LocksOptions.on(time.client("one")).bucket(Elections.BUCKET).owner("one"));
  private final List<CompletableFuture<Leadership>> terms = new ArrayList<>();

  /** The store's data counts too, because it shares this heap. */
  @Test
  void shouldUseLittleMemoryPerElection() {
    lead("first", 100);
    long before = heap();

    lead("election", ELECTIONS);

    long taken = heap() - before;
    System.out.printf("%d elections take %d KiB of heap%n", ELECTIONS, taken / 1024);
    assertTrue(taken <= BYTES, taken + " bytes");
    assertTrue(terms.stream().allMatch(term -> term.join().isLeader()));
  }

  private void lead(String prefix, int count) {
    for (int i = 0; i < count; i++) {
      terms.add(elections.election(prefix + i).campaignAsync(Bytes.EMPTY));
    }
    assertTrue(
        time.runUntil(
            () -> terms.stream().allMatch(CompletableFuture::isDone), Duration.ofMinutes(1)));
  }

  private static long heap() {
    System.gc();
    return ManagementFactory.getMemoryMXBean().getHeapMemoryUsage().getUsed();
  }
}
