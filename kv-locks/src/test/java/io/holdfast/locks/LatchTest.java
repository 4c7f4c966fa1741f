package io.holdfast.locks;

import static io.holdfast.locks.LockWorld.LONG;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.kv.Bytes;
import io.holdfast.kv.HoldfastException;
import io.holdfast.kv.IndeterminateException;
import io.holdfast.kv.InvalidArgumentException;
import io.holdfast.kv.UnavailableException;
import io.holdfast.kv.WriteOptions;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class LatchTest {
  private final LockWorld world = new LockWorld(8);
  private final LockWorld.Peer alice = world.peer("alice");
  private final LockWorld.Peer bob = world.peer("bob");

  private static Latch three(LockWorld.Peer peer) {
    return peer.locks.latch("a", 3);
  }

  private <X extends HoldfastException> X failure(Class<X> type, CompletableFuture<?> failing) {
    return assertInstanceOf(
        type, assertThrows(CompletionException.class, () -> world.get(failing)).getCause());
  }

  @Test
  void shouldOpenWhenTheCountReachesZero() {
    var waiting = three(bob).awaitAsync(LONG);
    assertEquals(3, world.get(three(bob).countAsync()));

    world.get(three(alice).countDownAsync());
    world.get(three(alice).countDownAsync());
    assertEquals(1, world.get(three(bob).countAsync()));
    assertFalse(waiting.isDone());
    world.get(three(bob).countDownAsync());

    assertTrue(world.get(waiting));
    assertEquals(0, world.get(three(alice).countAsync()));
  }

  @Test
  void shouldStayOpenAfterTheCountReachesZero() {
    IntStream.range(0, 4).forEach(i -> world.get(three(alice).countDownAsync()));
    world.get(alice.locks.closeAsync());
    world.time.advance(Duration.ofHours(1));

    assertTrue(world.get(three(bob).awaitAsync(Duration.ofMillis(1))));
  }

  @Test
  void shouldCountANamedPartOnceAcrossClients() {
    world.get(three(alice).countDownAsync("shard 1"));
    world.get(three(bob).countDownAsync("shard 1"));

    assertEquals(2, world.get(three(bob).countAsync()));
  }

  @ParameterizedTest
  @EnumSource
  void shouldCountDownOnceWhenTheOutcomeIsIndeterminate(Link.Fault fault) {
    alice.link.plan(transaction -> true, fault);

    world.get(three(alice).countDownAsync());

    assertEquals(2, world.get(three(bob).countAsync()));
  }

  @Test
  void shouldCountEveryConcurrentCountDown() {
    var all =
        IntStream.range(0, 20)
            .mapToObj(i -> (i % 2 == 0 ? alice : bob).locks.latch("b", 21).countDownAsync())
            .toList();

    all.forEach(world::get);

    assertEquals(1, world.get(alice.locks.latch("b", 21).countAsync()));
  }

  @Test
  void shouldReturnFalseWhenAwaitTimesOut() {
    var waiting = three(alice).awaitAsync(Duration.ofSeconds(3));

    assertFalse(world.get(waiting));
  }

  @Test
  void shouldFailAsUnavailableWhenTheStoreIsUnreachable() {
    world.get(three(alice).countAsync());
    alice.link.cut();

    failure(UnavailableException.class, three(alice).awaitAsync(Duration.ofSeconds(8)));
    failure(UnavailableException.class, three(alice).countDownAsync());
  }

  @Test
  void shouldReportAnIndeterminateCountDown() {
    world.get(three(alice).countAsync());
    alice.link.plan(transaction -> true, Link.Fault.LOSE_ANSWER);
    var counted = three(alice).countDownAsync("part");
    world.time.advance(Duration.ZERO);
    alice.link.cut();

    failure(IndeterminateException.class, counted);

    alice.link.heal();
    world.get(three(alice).countDownAsync("part"));
    assertEquals(2, world.get(three(alice).countAsync()));
  }

  @Test
  void shouldWakeAWaiterThatMissedTheWatchEvent() {
    var waiting = three(alice).awaitAsync(LONG);
    world.settle();
    alice.link.cut();
    IntStream.range(0, 3).forEach(i -> world.get(three(bob).countDownAsync()));
    world.time.advance(LockWorld.TTL);

    alice.link.heal();

    assertTrue(world.get(waiting));
  }

  @Test
  void shouldEndTheWaitWhenTheClientIsClosed() {
    var waiting = three(alice).awaitAsync(LONG);
    world.settle();

    world.get(alice.locks.closeAsync());

    failure(UnavailableException.class, waiting);
    failure(UnavailableException.class, three(alice).awaitAsync(LONG));
  }

  @Test
  void shouldResetTheCountWhenDeleted() {
    world.get(three(alice).countDownAsync("part"));

    world.get(three(bob).deleteAsync());

    assertEquals(5, world.get(alice.locks.latch("a", 5).countAsync()));
    world.time.advance(Duration.ofMinutes(1));
    assertEquals(List.of(), world.get(world.bucket().keysAsync("latch.>")).items());
  }

  @Test
  void shouldRejectADifferentInitialCount() {
    world.get(three(alice).countDownAsync());
    var other = bob.locks.latch("a", 4);

    var error = failure(InvalidArgumentException.class, other.countDownAsync());
    assertEquals(
        "latch 'a' has the initial count 3, not 4: use the same number everywhere, or delete it first",
        error.getMessage());
    failure(InvalidArgumentException.class, other.awaitAsync(LONG));
    failure(InvalidArgumentException.class, other.countAsync());
  }

  @Test
  void shouldRejectAForeignValueInTheLatchKey() {
    world.get(three(alice).countAsync());
    world.get(world.bucket().putAsync("latch.a", Bytes.utf8("3"), WriteOptions.DEFAULT));

    failure(InvalidArgumentException.class, three(alice).countDownAsync());
  }

  @Test
  void shouldRejectArgumentsOutOfRange() {
    assertThrows(InvalidArgumentException.class, () -> alice.locks.latch("a", 0));
    assertThrows(InvalidArgumentException.class, () -> alice.locks.latch("a", Latch.MAX_COUNT + 1));
    assertThrows(InvalidArgumentException.class, () -> three(alice).countDownAsync(""));
    assertThrows(
        InvalidArgumentException.class, () -> three(alice).countDownAsync("x".repeat(101)));
  }
}
