package io.holdfast.locks;

import static io.holdfast.locks.LockWorld.LONG;
import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.kv.OverloadedException;
import io.holdfast.simulation.FaultPlan;
import io.holdfast.simulation.SimulatedWorld;
import io.holdfast.simulation.support.Seeds;
import io.holdfast.simulation.support.TestDepth;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.IntConsumer;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests more callers than a lock or a store can serve, with a fixed round trip. */
@Tag("G35")
@Tag("extended")
class OverloadTest {
  private static final Duration ROUND_TRIP = ofMillis(4);
  private static final Duration WORK = ofMillis(5);
  private static final Duration PATIENCE = ofMillis(500);

  /** The acquire window of one lock, its ticket removals, a release and a renewal. */
  private static final int MAX_IN_FLIGHT = 16 + 4 + 1 + 1;

  /** How a caller leaves. */
  enum Exit {
    TIMEOUT,
    CANCEL
  }

  private final LockWorld world = new LockWorld(1);
  private final SplittableRandom random = new SplittableRandom(1);

  /** The numbers of the calls that were granted, in the order of their grants. */
  private final List<Integer> granted = new ArrayList<>();

  private int succeeded;

  @ParameterizedTest
  @CsvSource({
    "MUTEX, TIMEOUT, 4, 2",
    "MUTEX, TIMEOUT, 4, 10",
    "MUTEX, CANCEL, 4, 2",
    "MUTEX, CANCEL, 4, 10",
    "MUTEX, CANCEL, 1, 10",
    "MULTI_LOCK, TIMEOUT, 4, 10",
    "MULTI_LOCK, CANCEL, 4, 10",
    "SEMAPHORE, TIMEOUT, 4, 10",
    "SEMAPHORE, CANCEL, 1, 10",
    "WRITER, CANCEL, 4, 10",
    "PREFERRED_WRITER, TIMEOUT, 4, 2"
  })
  void shouldSustainThroughputAndFifoOrderUnderOverload(
      Recipe recipe, Exit exit, int clientCount, int load) {
    var clients = clients(clientCount, ROUND_TRIP);
    int capacity = capacity(i -> recipe, clients);

    arrive(load * capacity, 6, i -> call(recipe, clients.get(i % clientCount), exit, i));

    assertTrue(succeeded >= 0.8 * 6 * capacity, succeeded / 6 + "/s of " + capacity + "/s");
    // While a semaphore has no queue, concurrent calls race for their tickets.
    int first = recipe == Recipe.SEMAPHORE ? 2 * load * capacity : 0;
    for (int i = 0; i < clientCount; i++) {
      int client = i;
      var own =
          granted.stream().filter(call -> call >= first && call % clientCount == client).toList();
      assertEquals(own.stream().sorted().toList(), own);
      assertInFlight(clients.get(i));
    }
    assertGrantedWithin(PATIENCE.plusMillis(100), recipe, clients.get(0));
  }

  @ParameterizedTest
  @CsvSource({"MUTEX, TIMEOUT", "MULTI_LOCK, CANCEL", "SEMAPHORE, TIMEOUT", "WRITER, CANCEL"})
  void shouldSustainThroughputWhileManyQueuedCallersGiveUp(Recipe recipe, Exit exit) {
    var clients = clients(2, ROUND_TRIP);
    int capacity = capacity(i -> recipe, clients);
    var patience = ofSeconds(2);

    arrive(
        5 * capacity,
        5,
        i -> {
          var locks = clients.get(i % 2).locks;
          var call = recipe.tryAcquire(locks, exit == Exit.CANCEL ? LONG : patience);
          if (exit == Exit.CANCEL) {
            cancelAfter(patience, call);
          }
          whenGranted(call, granted, i);
        });

    int rate = granted.size() / 5;
    assertTrue(rate >= 0.85 * capacity, rate + "/s of " + capacity + "/s");
  }

  @Test
  void shouldReplaceASharedTicketWithoutARefusedAcquire() {
    var client = clients(1, ROUND_TRIP).get(0);
    int capacity = capacity(i -> Recipe.SEMAPHORE, List.of(client));
    IntConsumer caller = i -> call(Recipe.SEMAPHORE, client, Exit.TIMEOUT, i);
    arrive(2 * capacity, 3, caller);
    int messages = client.link.messages();
    int grants = granted.size();

    arrive(2 * capacity, 3, caller);

    double perGrant = (client.link.messages() - messages) / (double) (granted.size() - grants);
    // A refused immediate acquire would be the seventh.
    assertEquals(6, perGrant, 0.2);
  }

  @Test
  void shouldSustainTheThroughputOfBothReadersAndWritersUnderOverload() {
    var client = clients(1, ROUND_TRIP).get(0);
    IntFunction<Recipe> mix = i -> i % 3 == 0 ? Recipe.WRITER : Recipe.READER;
    int capacity = capacity(mix, List.of(client));

    arrive(5 * capacity, 6, i -> call(mix.apply(i), client, Exit.TIMEOUT, i));

    assertTrue(succeeded >= 0.7 * 6 * capacity, succeeded / 6 + "/s of " + capacity + "/s");
    long writers = granted.stream().filter(call -> mix.apply(call) == Recipe.WRITER).count();
    assertTrue(writers >= 0.8 * 6 * capacity / 3, writers / 6 + " writers/s");
    assertTrue(granted.size() - writers >= 0.8 * 6 * capacity * 2 / 3, granted.size() / 6 + "/s");
  }

  @Test
  void shouldSustainThroughputWhenMultiLocksContendForOneMutex() {
    var locks = clients(1, ROUND_TRIP).get(0).locks;

    arrive(
        1_000,
        4,
        i -> {
          var _ =
              locks
                  .multiLock("a" + i, "busy")
                  .acquireAsync(PATIENCE)
                  .thenAccept(held -> {
                    succeeded++;
                    world.time.schedule(
                        WORK,
                        () -> {
                          var unusedRelease = held.releaseAsync();
                        });
                  });
        });

    assertTrue(succeeded >= 0.7 * 4 * 110, succeeded / 4 + "/s of 110/s");
  }

  @ParameterizedTest
  @EnumSource
  void shouldCompleteAllCallsAndFreeTheLockAfterAnOverloadWithFaults(Recipe recipe) {
    for (long seed : Seeds.range(Seeds.count(TestDepth.of(2, 100))).toArray()) {
      var faulty = SimulatedWorld.of(seed);
      var time = faulty.time();
      var choice = new SplittableRandom(seed);
      faulty.faults(seed % 2 == 0 ? FaultPlan.HARSH : FaultPlan.HARSH.scaledBy(0.1));
      var clients =
          Stream.of("a", "b")
              .map(faulty::client)
              .map(one -> Locks.on(one.store(), LocksOptions.on(one.scheduler()).random(choice)))
              .toList();
      var calls = new ArrayList<CompletableFuture<?>>();
      for (int i = 0; i < 400; i++) {
        var timeout = i % 5 == 0 ? LONG : ofSeconds(1);
        var call = (i % 4 == 0 ? recipe.blocker() : recipe).tryAcquire(clients.get(i % 2), timeout);
        if (i % 5 == 0 && choice.nextInt(10) > 0) {
          time.schedule(ofSeconds(1), () -> call.cancel(false));
        }
        calls.add(call.thenAccept(grant -> grant.ifPresent(it -> time.schedule(ofMillis(50), it))));
        time.advance(ofMillis(choice.nextInt(30)));
      }
      faulty.faults(FaultPlan.NONE);
      time.advance(ofSeconds(30));

      assertTrue(calls.stream().allMatch(CompletableFuture::isDone), "seed " + seed);
      var last = recipe.blocker().tryAcquire(clients.get(0), ofSeconds(1));
      time.advance(ofSeconds(1));
      assertTrue(last.getNow(Optional.empty()).isPresent(), "seed " + seed);
    }
  }

  @ParameterizedTest
  @EnumSource
  void shouldSustainMutexThroughputWhileCallersOnManyClientsGiveUp(Exit exit) {
    var clients = clients(100, ROUND_TRIP);

    arrive(1_000, 8, i -> call(Recipe.MUTEX, clients.get(random.nextInt(100)), exit, i));

    assertTrue(granted.size() >= 0.7 * 8 * 110, granted.size() / 8 + "/s of 110/s");
  }

  @ParameterizedTest
  @EnumSource
  void shouldGrantToLongTimeoutCallersInOrderUnderOverload(Exit exit) {
    var clients = clients(4, ROUND_TRIP);
    var order = new ArrayList<Integer>();
    for (int i = 0; i < 20; i++) {
      int place = i;
      var locks = clients.get(i % 4).locks;
      world.time.schedule(
          ofMillis(1_500 + 50 * i),
          () -> whenGranted(Recipe.MUTEX.tryAcquire(locks, LONG.multipliedBy(10)), order, place));
    }

    arrive(1_000, 4, i -> call(Recipe.MUTEX, clients.get(i % 4), exit, i));

    assertEquals(IntStream.range(0, 20).boxed().toList(), order);
  }

  @Test
  void shouldServeALightlyLoadedClientWhileAnotherOverloadsTheLock() {
    var clients = clients(2, ROUND_TRIP);
    var served = new ArrayList<Integer>();
    for (int i = 0; i < 8; i++) {
      int number = i;
      world.time.schedule(
          ofMillis(2_000 + 500 * i),
          () ->
              whenGranted(Recipe.MUTEX.tryAcquire(clients.get(1).locks, PATIENCE), served, number));
    }

    arrive(500, 7, i -> call(Recipe.MUTEX, clients.get(0), Exit.TIMEOUT, i));

    assertEquals(8, served.size());
  }

  @Test
  void shouldGrantTheLockToEveryNewCallerAfterAnOverloadEnds() {
    var client = clients(1, ROUND_TRIP).get(0);
    arrive(1_000, 1, i -> call(Recipe.MUTEX, client, Exit.TIMEOUT, i));
    world.time.advance(PATIENCE.plusMillis(100));
    var served = new ArrayList<Integer>();

    for (int i = 0; i < 20; i++) {
      whenGranted(Recipe.MUTEX.tryAcquire(client.locks, PATIENCE), served, i);
    }
    whenGranted(Recipe.MUTEX.tryAcquire(client.locks, LONG), served, 20);
    world.time.advance(PATIENCE);

    assertEquals(21, served.size());
  }

  @Test
  void shouldGrantToRemainingWaitersWhileMostCallersCancel() {
    var client = clients(1, ROUND_TRIP).get(0);
    var served = new ArrayList<Integer>();
    for (int i = 0; i < 10; i++) {
      int place = i;
      world.time.schedule(
          ofMillis(1_500 + 20 * i),
          () -> whenGranted(Recipe.MUTEX.tryAcquire(client.locks, LONG), served, place));
    }

    arrive(1_000, 3, i -> call(Recipe.MUTEX, client, Exit.CANCEL, i));

    assertEquals(10, served.size());
  }

  @ParameterizedTest
  @EnumSource
  void shouldServeEveryWaiterAfterALongHold(Recipe recipe) {
    var clients = clients(2, ROUND_TRIP);
    var release = world.get(recipe.blocker().tryAcquire(clients.get(0).locks, LONG)).orElseThrow();
    var locks = clients.get(1).locks;
    for (int i = 0; i < 100; i++) {
      whenGranted(recipe.tryAcquire(locks, ofMillis(2_090)), granted, i);
      world.time.advance(ofMillis(100));
    }

    release.run();
    world.time.advance(ofSeconds(2));

    assertEquals(IntStream.range(80, 100).boxed().toList(), granted.stream().sorted().toList());
  }

  @ParameterizedTest
  @EnumSource
  void shouldDequeueCancelledWaitersInBatches(Recipe recipe) {
    var clients = clients(2, ofMillis(50));
    var release = world.get(recipe.blocker().tryAcquire(clients.get(0).locks, LONG)).orElseThrow();
    var crowd = clients.get(1);
    var calls = Stream.generate(() -> recipe.tryAcquire(crowd.locks, LONG)).limit(600).toList();
    world.time.advance(ofSeconds(8));
    int before = crowd.link.writes().size() + crowd.link.reads().size();

    calls.forEach(call -> call.cancel(false));
    release.run();

    assertGrantedWithin(ofMillis(600), recipe, clients.get(0));
    int requests = crowd.link.writes().size() + crowd.link.reads().size() - before;
    assertTrue(requests < 30, requests + " requests");
  }

  @ParameterizedTest
  @EnumSource
  void shouldLimitInFlightRequestsWhenCallersCancelEarly(Recipe recipe) {
    var client = clients(1, ofMillis(50)).get(0);

    arrive(
        1_000,
        3,
        i -> {
          var call = recipe.tryAcquire(client.locks, LONG);
          cancelAfter(ofMillis(20), call);
          whenGranted(call, granted, i);
        });

    // Grants to readers, and to multi-locks on their second lock, are released side by side.
    assertTrue(client.link.maxInFlight() <= 2 * MAX_IN_FLIGHT, client.link.maxInFlight() + "");
    assertGrantedWithin(ofSeconds(1), recipe, client);
  }

  @Test
  void shouldLimitInFlightRequestsWhenManyBarrierWaitersCancel() {
    var client = clients(1, ofMillis(50)).get(0);
    var barrier = client.locks.cyclicBarrier("a", 100);

    arrive(1_000, 2, i -> cancelAfter(ofMillis(20), barrier.awaitAsync(LONG)));

    assertInFlight(client);
    world.time.advance(ofSeconds(5));
    var round = Stream.generate(() -> barrier.awaitAsync(LONG)).limit(100).toList();
    assertEquals(100, round.stream().map(world::get).distinct().count());
  }

  @Test
  void shouldTimeOutEveryWaitOnAnUnopenedLatchUnderOverload() {
    var client = clients(1, ofMillis(50)).get(0);
    var latch = client.locks.latch("a", 1);
    var waits = new ArrayList<CompletableFuture<Boolean>>();

    arrive(1_000, 5, i -> waits.add(latch.awaitAsync(ofMillis(200))));
    world.time.advance(ofMillis(300));

    waits.forEach(wait -> assertFalse(wait.getNow(true)));
    assertInFlight(client);
  }

  @ParameterizedTest
  @EnumSource
  void shouldRejectExcessAcquiresOfFreeLocksToSustainThroughput(Exit exit) {
    var client = clients(1, ofMillis(100)).get(0);
    var patience = ofSeconds(1);
    int capacity = 256 * 10;
    var failures = new ArrayList<Throwable>();

    arrive(
        3 * capacity,
        5,
        i -> {
          var deadline = world.time.elapsed().plus(patience);
          var call =
              client.locks.mutex("free" + i).acquireAsync(exit == Exit.CANCEL ? LONG : patience);
          if (exit == Exit.CANCEL) {
            cancelAfter(patience, call);
          }
          var _ =
              call.whenComplete((held, error) -> {
                if (error != null) {
                  failures.add(error);
                } else {
                  // The first three seconds are the ramp.
                  boolean inTime = world.time.elapsed().compareTo(deadline) <= 0;
                  succeeded += inTime && i >= 3 * 3 * capacity ? 1 : 0;
                  var unusedRelease = held.releaseAsync();
                }
              });
        });

    world.time.advance(patience);
    assertTrue(succeeded >= 0.8 * 2 * capacity, succeeded / 2 + "/s of " + capacity + "/s");
    assertInstanceOf(OverloadedException.class, failures.get(failures.size() - 1));
  }

  @Test
  void shouldRejectAShortTimeoutAcquireWhenTheClientIsBacklogged() {
    var client = clients(1, ofMillis(50)).get(0);
    var mutex = client.locks.mutex("a");
    world.get(mutex.acquireAsync(LONG));

    client.scheduler.pause();
    var burst = Stream.generate(() -> mutex.acquireAsync(PATIENCE)).limit(2_000).toList();
    world.time.advance(ofMillis(200));

    assertFalse(burst.stream().anyMatch(CompletableFuture::isDone));
    assertFalse(mutex.acquireAsync(LONG).isDone());
    var excess =
        assertThrows(CompletionException.class, () -> mutex.acquireAsync(PATIENCE).getNow(null));
    assertInstanceOf(OverloadedException.class, excess.getCause());
  }

  @ParameterizedTest
  @EnumSource(names = {"MUTEX", "SEMAPHORE", "WRITER"})
  void shouldServeClientsInArrivalOrderAgainAfterAnOverload(Recipe recipe) {
    var clients = clients(2, ROUND_TRIP);
    arrive(1_000, 1, i -> call(recipe, clients.get(i % 2), Exit.TIMEOUT, i));
    // These keep both clients' queues from ever becoming empty.
    for (int i = 0; i < 2_000; i++) {
      whenGranted(recipe.tryAcquire(clients.get(i % 2).locks, LONG), granted, i);
    }
    world.time.advance(ofSeconds(6));
    var order = new ArrayList<Integer>();

    for (int i = 0; i < 30; i++) {
      whenGranted(recipe.tryAcquire(clients.get(i % 10 == 0 ? 1 : 0).locks, LONG), order, i);
      world.time.advance(ofMillis(400));
    }

    assertTrue(world.time.runUntil(() -> order.size() == 30, LONG));
    assertEquals(IntStream.range(0, 30).boxed().toList(), order);
  }

  private List<LockWorld.Peer> clients(int count, Duration roundTrip) {
    var clients = IntStream.range(0, count).mapToObj(i -> world.peer("client" + i)).toList();
    clients.forEach(client -> client.link.delay(roundTrip));
    return clients;
  }

  /** Returns the grants per second of a queue whose callers all stay. */
  private int capacity(IntFunction<Recipe> recipe, List<LockWorld.Peer> clients) {
    var served = new ArrayList<Integer>();
    var start = world.time.elapsed();
    for (int i = 0; i < 100; i++) {
      whenGranted(
          recipe.apply(i).tryAcquire(clients.get(i % clients.size()).locks, LONG), served, i);
      world.settle();
    }
    assertTrue(world.time.runUntil(() -> served.size() == 100, LONG));
    return (int) (100_000 / world.time.elapsed().minus(start).toMillis());
  }

  /** Starts calls at random times, and returns when the last one has started. */
  private void arrive(int perSecond, int seconds, IntConsumer call) {
    for (int i = 0; i < perSecond * seconds; i++) {
      world.time.advance(Duration.ofNanos((long) (random.nextExponential() * 1e9 / perSecond)));
      call.accept(i);
    }
  }

  /** Makes a call that succeeds if its work ends before its caller leaves. */
  private void call(Recipe recipe, LockWorld.Peer client, Exit exit, int number) {
    var lastUseful = world.time.elapsed().plus(PATIENCE).minus(WORK);
    var call = recipe.tryAcquire(client.locks, exit == Exit.CANCEL ? LONG : PATIENCE);
    if (exit == Exit.CANCEL) {
      cancelAfter(PATIENCE, call);
    }
    whenGranted(call, granted, number);
    var _ =
        call.thenAccept(grant ->
            succeeded +=
                grant.isPresent() && world.time.elapsed().compareTo(lastUseful) < 0 ? 1 : 0);
  }

  private void whenGranted(
      CompletableFuture<Optional<Runnable>> call, List<Integer> order, int number) {
    var _ =
        call.thenAccept(grant ->
            grant.ifPresent(release -> {
              order.add(number);
              world.time.schedule(WORK, release);
            }));
  }

  private void cancelAfter(Duration delay, CompletableFuture<?> call) {
    world.time.schedule(delay, () -> call.cancel(false));
  }

  private static void assertInFlight(LockWorld.Peer client) {
    int max = client.link.maxInFlight();
    assertTrue(max <= MAX_IN_FLIGHT, max + " requests in flight");
  }

  private void assertGrantedWithin(Duration limit, Recipe recipe, LockWorld.Peer client) {
    var start = world.time.elapsed();
    assertTrue(world.get(recipe.tryAcquire(client.locks, LONG.multipliedBy(10))).isPresent());
    var waited = world.time.elapsed().minus(start);
    assertTrue(waited.compareTo(limit) <= 0, "a new caller waited " + waited);
  }
}
