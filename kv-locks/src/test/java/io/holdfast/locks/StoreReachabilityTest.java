package io.holdfast.locks;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.holdfast.kv.IndeterminateException;
import io.holdfast.kv.UnavailableException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.junit.jupiter.api.Test;

class StoreReachabilityTest {
  private final LockWorld world = new LockWorld(23);
  private final LockWorld.Peer alice = world.peer("alice");

  /** Requests to the store fail after two seconds here, which is after the caller's timeout. */
  @Test
  void shouldNotReportAnUnresponsiveStoreAsAHeldLock() {
    alice.link.cut();

    assertUnavailable(alice.locks.mutex("door").tryAcquireAsync(Duration.ofMillis(1500)));
    assertUnavailable(alice.locks.latch("done", 1).awaitAsync(Duration.ofMillis(1500)));
  }

  @Test
  void shouldReportAStoreThatStopsRespondingDuringTheWait() {
    world.peer("bob").acquire("door");
    var waiting = alice.locks.mutex("door").tryAcquireAsync(LockWorld.TTL.dividedBy(2));
    world.settle();

    alice.link.cut();

    assertUnavailable(waiting);
  }

  /** A request that times out does not count as a reply. */
  @Test
  void shouldNotCountTimedOutRequestsAsStoreResponses() {
    alice.acquire("door");
    alice.link.cut();
    world.time.advance(LockWorld.TTL.multipliedBy(2));

    for (int i = 0; i < 5; i++) {
      assertUnavailable(alice.locks.mutex("door " + i).tryAcquireAsync(Duration.ofMillis(1900)));
    }
  }

  private void assertUnavailable(CompletableFuture<?> asked) {
    var failure = assertThrows(CompletionException.class, () -> world.get(asked));
    assertInstanceOf(UnavailableException.class, failure.getCause());
  }

  @Test
  void shouldReportTheStoreFailureUntilTheStoreResponds() {
    assertEquals(Optional.empty(), alice.locks.storeFailure());
    alice.acquire("door");

    alice.link.cut();
    world.time.advance(LockWorld.TTL);
    assertInstanceOf(IndeterminateException.class, alice.locks.storeFailure().orElseThrow());

    alice.link.heal();
    world.time.advance(LockWorld.TTL);
    assertEquals(Optional.empty(), alice.locks.storeFailure());
  }
}
