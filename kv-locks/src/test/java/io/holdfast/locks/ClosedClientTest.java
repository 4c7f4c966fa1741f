package io.holdfast.locks;

import static io.holdfast.locks.LockWorld.TTL;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.holdfast.kv.Bytes;
import io.holdfast.kv.IndeterminateException;
import io.holdfast.kv.UnavailableException;
import io.holdfast.locks.internal.client.LockClient;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.junit.jupiter.api.Test;

/** A lock client whose threads end with it, as that of {@code Locks.on(store)}. */
class ClosedClientTest {
  private final LockWorld world = new LockWorld(31);
  private final LockWorld.Peer alice = world.peer("alice");
  private final Locks locks =
      new LockClient(
          alice.link.store(), LocksOptions.on(alice.scheduler).leaseTtl(TTL), this::endThreads);

  /** Like a pool after shutdown: submitted tasks still run, but no timers do. */
  private void endThreads() {
    world.time.schedule(Duration.ofMillis(1), alice.scheduler::kill);
  }

  @Test
  void shouldCompleteARetryingCountDownOnClose() {
    alice.link.cut();
    var counted = locks.latch("books", 2).countDownAsync("mine");
    world.settle();

    var closed = locks.closeAsync();

    assertFails(IndeterminateException.class, counted);
    world.get(closed);
    assertFails(UnavailableException.class, locks.latch("books", 2).countDownAsync("mine"));
  }

  @Test
  void shouldCompleteARetryingReleaseOnClose() {
    var held = world.get(locks.mutex("a").acquireAsync(TTL));
    alice.link.cut();
    var released = held.releaseAsync();
    world.time.runUntil(() -> locks.storeFailure().isPresent(), TTL);
    alice.link.heal();

    var closed = locks.closeAsync();

    assertEquals(ReleaseOutcome.RELEASED, world.get(released));
    world.get(closed);
  }

  /** A worker that outlives its client must stop rather than retry. */
  @Test
  void shouldFailHoldOperationsWithLockLostAfterClose() {
    var held = world.get(locks.mutex("a").acquireAsync(TTL));
    world.get(locks.closeAsync());

    assertFails(LockLostException.class, held.ensureHeldForAsync(Duration.ofMillis(1)));
    assertFails(LockLostException.class, held.updateValueAsync(Bytes.EMPTY));
  }

  private <X extends Exception> void assertFails(Class<X> type, CompletableFuture<?> asked) {
    var failure = assertThrows(CompletionException.class, () -> world.get(asked));
    assertInstanceOf(type, failure.getCause());
  }
}
