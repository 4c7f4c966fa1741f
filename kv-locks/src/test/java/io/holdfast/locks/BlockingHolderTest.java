package io.holdfast.locks;

import static io.holdfast.locks.LockWorld.LONG;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.kv.Bytes;
import io.holdfast.kv.store.InMemoryStore;
import io.holdfast.locks.internal.hold.HeldLock;
import io.holdfast.locks.internal.protocol.HostLabel;
import io.holdfast.simulation.support.CallingThreads;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Tests what a waiter learns about the holder that blocks it. */
class BlockingHolderTest {
  private static final Duration SECOND = Duration.ofSeconds(1);

  private final LockWorld world = new LockWorld(1);
  private final LockWorld.Peer bob = world.peer("bob");

  private Locks client(String owner, String application) {
    return Locks.on(world.store, LocksOptions.on(world.time).owner(owner).application(application));
  }

  private LockTimeoutException timeout(CompletableFuture<?> call) {
    return assertInstanceOf(LockTimeoutException.class, world.failure(call));
  }

  private Optional<String> waitedFor(CompletableFuture<MutexHandle> call) {
    return ((HeldLock) world.get(call)).waitedFor().map(LockStatus.Holder::owner);
  }

  @Test
  void shouldNameTheHolderEvenAfterAVeryShortTimeout() {
    world.get(client("alice", "billing").mutex("a").acquireAsync(LONG));

    var timeout = timeout(bob.locks.mutex("a").acquireAsync(Duration.ofMillis(1)));

    LockStatus.Holder holder = world.get(bob.locks.holderAsync("a")).orElseThrow();
    assertEquals(Optional.of(holder), timeout.holder());
    assertEquals(
        "lock 'a' was not granted within 1 ms: it was held by alice on %s (application billing) since %s"
            .formatted(HostLabel.HERE, holder.since()),
        timeout.getMessage());
  }

  @Test
  void shouldNameTheLatestHolderAfterAHandOver() {
    var first = world.peer("alice").acquire("a");
    var _ = client("carol", "shop").mutex("a").acquireAsync(LONG);
    world.settle();
    var late = bob.locks.mutex("a").acquireAsync(SECOND.multipliedBy(5));
    world.time.advance(SECOND.multipliedBy(2));
    world.get(first.releaseAsync());

    assertEquals("shop", timeout(late).holder().orElseThrow().application());
  }

  @Test
  void shouldTellEveryCallerOfAClientWhomItWaitedForButNotALaterOne() {
    var slow = world.peer("alice").acquire("a");
    var first = bob.queue("a");
    world.time.advance(SECOND);
    var second = bob.queue("a");
    world.get(slow.releaseAsync());
    assertEquals(Optional.of("alice"), waitedFor(first));

    var later = bob.queue("a");
    world.get(first.join().releaseAsync());
    assertEquals(Optional.of("alice"), waitedFor(second));
    world.get(second.join().releaseAsync());

    assertEquals(Optional.empty(), waitedFor(later));
  }

  @Test
  void shouldNameTheHolderToEachOfManyCallers() {
    world.peer("alice").acquire("a");

    var calls =
        Stream.generate(() -> bob.locks.mutex("a").acquireAsync(SECOND)).limit(500).toList();

    calls.forEach(call -> assertEquals("alice", timeout(call).holder().orElseThrow().owner()));
  }

  @Test
  void shouldBoundTheOriginAndKeepTheMessageOnOneLine() {
    world.get(client("a\nb", "\u001b" + "é".repeat(100)).mutex("a").acquireAsync(LONG));

    var timeout = timeout(bob.locks.mutex("a").acquireAsync(SECOND));

    assertEquals("\u001b" + "é".repeat(31), timeout.holder().orElseThrow().application());
    assertTrue(
        timeout.getMessage().matches(".* by a\\?b on .*application \\?é.*"), timeout::getMessage);
  }

  @Test
  void shouldKeepTheOriginWhenTheValueChangesOrTheLockRests() {
    var held = world.get(client("alice", "billing").mutex("a").atLeast(LONG).acquireAsync(LONG));
    world.get(held.updateValueAsync(Bytes.utf8("step 2")));
    assertEquals("billing", world.get(bob.locks.holderAsync("a")).orElseThrow().application());
    world.get(held.releaseAsync());

    String message = timeout(bob.locks.mutex("a").acquireAsync(SECOND)).getMessage();

    assertTrue(message.matches(".*minimum hold time of alice .*application billing.*"), message);
  }

  @Test
  void shouldRecordTheThreadOnlyOfABlockingCall() throws Exception {
    var threads = new CallingThreads();
    try (var locks = Locks.on(InMemoryStore.open(threads), LocksOptions.on(threads))) {
      var named = new FutureTask<>(() -> locks.mutex("named").acquire(LONG));
      var unnamed = new FutureTask<>(() -> locks.mutex("unnamed").acquire(LONG));
      Thread.ofVirtual().name("http-1").start(named).join();
      Thread virtual = Thread.startVirtualThread(unnamed);

      try (var _ = named.get();
          var _ = unnamed.get();
          var _ = locks.mutex("async").acquireAsync(LONG).get()) {
        assertEquals("http-1", locks.holder("named").orElseThrow().thread());
        assertEquals("#" + virtual.threadId(), locks.holder("unnamed").orElseThrow().thread());
        assertEquals("", locks.holder("async").orElseThrow().thread());
      }
    }
  }
}
