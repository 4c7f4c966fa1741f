package io.holdfast.locks;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.kv.Bucket;
import io.holdfast.kv.BucketConfig;
import io.holdfast.kv.Bytes;
import io.holdfast.kv.Capabilities.TtlPrecision;
import io.holdfast.kv.KeyValueStore;
import io.holdfast.kv.LimitExceededException;
import io.holdfast.testkit.simulation.FaultPlan;
import io.holdfast.testkit.simulation.SimulatedClient;
import io.holdfast.testkit.simulation.SimulatedWorld;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.SplittableRandom;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** What a mutex does on a store of single writes, in virtual time. */
class PlainMutexTest {
  private static final Duration LONG = Duration.ofMinutes(5);

  /** The default one. */
  private static final Duration TTL = Duration.ofSeconds(10);

  private final SimulatedWorld world = SimulatedWorld.of(1);
  private final SimulatedClient bob = world.client("bob");
  private int seeds;
  private int rounds;

  @Test
  void shouldNotStarveAWaiterWithHigherLatency() {
    world.faults(FaultPlan.HARSH.scaledBy(0));
    var near = locksOn(atTheServer());
    var far = locksOn(bob.plainStore(TtlPrecision.NONE));
    takeAgainAndAgain(near.mutex("a"));

    var waiting = far.mutex("a").acquireAsync(LONG);

    assertTrue(world.time().runUntil(waiting::isDone, LONG));
    assertEquals("a", waiting.join().name());
    assertTrue(rounds > 1, "the other one came back " + rounds + " times");
  }

  /** The bucket's limit is its owner's; to show too much must not cost the lock. */
  @Test
  void shouldKeepTheLockWhenAValueUpdateIsRejected() {
    var limited = BucketConfig.builder("locks").ttl(TTL).maxValueBytes(4096).build();
    var server = world.server().store();
    get(server.createBucketAsync(limited));
    var held = get(locksOn(bob.plainStore(TtlPrecision.NONE)).mutex("a").acquireAsync(LONG));

    var tooLong = held.updateValueAsync(Bytes.utf8("x".repeat(4097)));
    var shown = held.updateValueAsync(Bytes.utf8("y"));
    var tooLongAgain = held.updateValueAsync(Bytes.utf8("z".repeat(4097)));
    world.time().advance(TTL.multipliedBy(3));

    assertTrue(held.held());
    var refusal = assertThrows(CompletionException.class, tooLong::join);
    assertInstanceOf(LimitExceededException.class, refusal.getCause());
    assertTrue(tooLongAgain.isCompletedExceptionally());
    shown.join();
    var lock = get(get(server.bucketAsync("locks")).getAsync("lock.a")).orElseThrow();
    assertEquals(Bytes.utf8("y"), lock.value());
  }

  /** Then a renewal finds the key at another revision, which is no refusal of what it says. */
  @Test
  void shouldUpdateValuesWhenRepliesAreLost() {
    var held = get(locksOn(bob.plainStore(TtlPrecision.NONE)).mutex("a").acquireAsync(LONG));
    world.faults(FaultPlan.HARSH);

    for (int i = 0; i < 50; i++) {
      get(held.updateValueAsync(Bytes.utf8(Integer.toString(i))));
    }

    assertTrue(held.held());
  }

  @Test
  void shouldCompleteAReleaseWithinTheTtlWhenDisconnected() {
    var held = get(locksOn(bob.plainStore(TtlPrecision.NONE)).mutex("a").acquireAsync(LONG));
    bob.disconnect();

    var released = held.releaseAsync();
    world.time().advance(TTL);

    assertTrue(released.isDone());
  }

  @Test
  void shouldStoreAtMostEightTicketsPerClient() {
    var locks = locksOn(bob.plainStore(TtlPrecision.NONE));
    var held = get(locks.mutex("a").acquireAsync(LONG));
    var turns =
        Stream.generate(
                () -> locks.mutex("a").acquireAsync(LONG).thenCompose(MutexHandle::releaseAsync))
            .limit(500)
            .toList();
    world.time().advance(TTL);
    assertEquals(8, get(locks.statusAsync("a")).waiters().size());

    get(held.releaseAsync());

    turns.forEach(turn -> assertEquals(ReleaseOutcome.RELEASED, get(turn)));
  }

  /** A listing on NATS reads every marker of the last TTL, so it would slow down a busy lock. */
  @Test
  void shouldHandOverABusyLockWithoutListingItsQueue() {
    var listings = new AtomicInteger();
    var turns = new ArrayList<CompletionStage<ReleaseOutcome>>();
    for (int client = 0; client < 4; client++) {
      var store =
          countingListings(KeyValueStore.class, bob.plainStore(TtlPrecision.NONE), listings);
      var mutex = locksOn(store).mutex("a");
      for (int i = 0; i < 50; i++) {
        turns.add(mutex.acquireAsync(LONG).thenCompose(MutexHandle::releaseAsync));
      }
    }

    turns.forEach(turn -> assertEquals(ReleaseOutcome.RELEASED, get(turn)));

    assertEquals(0, listings.get());
  }

  private static <T> T countingListings(Class<T> type, T target, AtomicInteger listings) {
    InvocationHandler handler =
        (proxy, method, arguments) -> {
          if (method.getName().equals("entriesAsync")) {
            listings.incrementAndGet();
          }
          UnaryOperator<Object> wrap =
              value ->
                  value instanceof Bucket bucket
                      ? countingListings(Bucket.class, bucket, listings)
                      : value;
          Object result = method.invoke(target, arguments);
          return result instanceof CompletionStage<?> stage
              ? stage.thenApply(wrap)
              : wrap.apply(result);
        };
    return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, handler));
  }

  private <T> T get(CompletionStage<T> stage) {
    var future = stage.toCompletableFuture();
    assertTrue(world.time().runUntil(future::isDone, LONG));
    return future.join();
  }

  private Locks locksOn(KeyValueStore store) {
    return Locks.on(store, LocksOptions.on(bob.scheduler()).random(new SplittableRandom(seeds++)));
  }

  /** Releases after a millisecond, and asks for it at the same instant. */
  private void takeAgainAndAgain(Mutex mutex) {
    var unused =
        mutex
            .acquireAsync(LONG)
            .thenAccept(
                held -> {
                  rounds++;
                  bob.scheduler().schedule(Duration.ofMillis(1), () -> comeBack(held, mutex));
                });
  }

  private void comeBack(MutexHandle held, Mutex mutex) {
    var unused = held.releaseAsync().thenRun(() -> takeAgainAndAgain(mutex));
  }

  /** Without any way to go. */
  private KeyValueStore atTheServer() {
    var capabilities = bob.plainStore(TtlPrecision.NONE).capabilities();
    var store = world.server().store();
    return (KeyValueStore)
        Proxy.newProxyInstance(
            getClass().getClassLoader(),
            new Class<?>[] {KeyValueStore.class},
            (proxy, method, arguments) ->
                method.getName().equals("capabilities")
                    ? capabilities
                    : method.invoke(store, arguments));
  }
}
