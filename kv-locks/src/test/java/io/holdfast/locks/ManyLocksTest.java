package io.holdfast.locks;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests the cost of holding ten thousand locks in one process. */
@Tag("extended")
class ManyLocksTest {
  private static final int LOCKS = 10_000;
  private static final long BYTES_EACH = 2 * 1024;

  /** The allowed difference between two heap measurements. */
  private static final long NOISE_BYTES = 1024 * 1024;

  private final LockWorld world = new LockWorld(1);
  private final LockWorld.Peer peer = world.peer("peer");
  private final List<MutexHandle> held = new ArrayList<>();

  /** The store's data counts too, because it shares this heap. */
  @Test
  void shouldUseLittleMemoryPerLock() {
    // Reported for another library: locks with different names interfere.
    // https://github.com/spring-projects/spring-integration/issues/11146
    hold("first", 200);
    long before = heap();

    hold("lock", LOCKS);
    world.time.advance(LockWorld.TTL);

    long taken = heap() - before;
    System.out.printf(
        "%d held locks take %d bytes of heap each, the store's part included%n",
        LOCKS, taken / LOCKS);
    assertTrue(taken <= LOCKS * BYTES_EACH + NOISE_BYTES, taken + " bytes for " + LOCKS);
    assertTrue(held.stream().allMatch(MutexHandle::held));
  }

  @Test
  void shouldSendNoMoreRequestsForManyHeldLocksThanForOne() {
    hold("lock", 1);
    int forOne = requestsIn(Duration.ofMinutes(1));

    hold("more", LOCKS);

    assertEquals(forOne, requestsIn(Duration.ofMinutes(1)), 4, "requests");
    assertEquals(1, peer.link.watches(), "watches");
    assertTrue(held.stream().allMatch(MutexHandle::held));
  }

  /** The name alone would take more, in the store or in its client. */
  @Test
  void shouldRetainNoStateForReleasedLocks() {
    // Reported for another library: every name ever locked uses memory.
    // https://github.com/hazelcast/hazelcast/issues/18003
    takeInTurn("first", 2_000);
    long before = heap();

    takeInTurn("lock", 5 * LOCKS);

    long kept = heap() - before;
    assertTrue(kept <= 5 * LOCKS * 16L + NOISE_BYTES, kept + " bytes of " + 5 * LOCKS);
  }

  private void takeInTurn(String prefix, int count) {
    for (int i = 0; i < count; i++) {
      world.get(peer.acquire(prefix + i).releaseAsync());
      world.time.advance(Duration.ofMillis(10));
      peer.link.writes().clear();
    }
    world.time.advance(Duration.ofMinutes(10)); // The markers for late requests expire meanwhile.
  }

  private void hold(String prefix, int count) {
    for (int i = 0; i < count; i++) {
      held.add(peer.acquire(prefix + i));
    }
  }

  private int requestsIn(Duration time) {
    int before = requests();
    world.time.advance(time);
    return requests() - before;
  }

  private int requests() {
    return peer.link.writes().size() + peer.link.reads().size();
  }

  private static long heap() {
    System.gc();
    return ManagementFactory.getMemoryMXBean().getHeapMemoryUsage().getUsed();
  }
}
