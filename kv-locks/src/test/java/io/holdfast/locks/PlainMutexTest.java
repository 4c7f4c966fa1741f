package io.holdfast.locks;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.kv.AlreadyExistsException;
import io.holdfast.kv.Bucket;
import io.holdfast.kv.BucketConfig;
import io.holdfast.kv.Bytes;
import io.holdfast.kv.Capabilities;
import io.holdfast.kv.Capabilities.TtlPrecision;
import io.holdfast.kv.CompactedException;
import io.holdfast.kv.Consistency;
import io.holdfast.kv.Entry;
import io.holdfast.kv.FencingToken;
import io.holdfast.kv.HoldfastException;
import io.holdfast.kv.IndeterminateException;
import io.holdfast.kv.KeyValueStore;
import io.holdfast.kv.LimitExceededException;
import io.holdfast.kv.Listing;
import io.holdfast.kv.Watch;
import io.holdfast.kv.WatchListener;
import io.holdfast.kv.WatchOptions;
import io.holdfast.kv.WriteOptions;
import io.holdfast.simulation.FaultPlan;
import io.holdfast.simulation.SimulatedClient;
import io.holdfast.simulation.SimulatedWorld;
import io.holdfast.simulation.support.ForwardingBucket;
import io.holdfast.simulation.support.ForwardingStore;
import io.holdfast.simulation.support.VirtualTime;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests a mutex on a store without transactions, in virtual time. */
@Tag("extended")
class PlainMutexTest {
  private static final Duration LONG = Duration.ofMinutes(5);

  /** The default one. */
  private static final Duration TTL = Duration.ofSeconds(10);

  private final SimulatedWorld world = SimulatedWorld.of(1);
  private final SimulatedClient bob = world.client("bob");
  private int seeds;
  private int rounds;

  @Test
  void shouldNameTheHolderInATimeout() {
    world.faults(FaultPlan.HARSH.scaledBy(0));
    var options = LocksOptions.on(world.time()).application("billing");
    var held = Locks.on(atTheServer(), options).mutex("a").acquireAsync(LONG);
    assertTrue(world.time().runUntil(held::isDone, LONG));

    var waiting = locksOn(bob.plainStore(TtlPrecision.NONE)).mutex("a").acquireAsync(TTL);

    assertTrue(world.time().runUntil(waiting::isDone, LONG));
    String message = waiting.exceptionNow().getMessage();
    assertTrue(message.contains(" (application billing) since "), message);
  }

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

  /**
   * The bucket's owner sets the limit. Publishing a value that is too large must not lose the lock.
   */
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

  /**
   * A renewal then finds the key at another revision, which does not mean that its value was
   * rejected.
   */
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
  void shouldStoreAtMostEightQueueEntriesPerClient() {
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
  void shouldHandOverABusyLockWithoutListingOrRereading() {
    var listings = new AtomicInteger();
    var gets = new AtomicInteger();

    var turns =
        takeTurns(bucket ->
            new ForwardingBucket(bucket) {
              @Override
              public CompletionStage<Listing<Entry>> entriesAsync(String... filters) {
                listings.incrementAndGet();
                return super.entriesAsync(filters);
              }

              @Override
              public CompletionStage<Optional<Entry>> getAsync(
                  String key, Consistency consistency) {
                gets.incrementAndGet();
                return super.getAsync(key, consistency);
              }
            });

    assertEquals(0, listings.get());
    // Only conflicts and the first grants need a read.
    int reads = gets.get();
    assertTrue(reads < turns.size() / 2, reads + " reads for " + turns.size() + " grants");
    assertEquals(turns.stream().sorted().distinct().toList(), turns);
  }

  @Test
  void shouldDetectAGrantWhenItsWatchEventIsLost() {
    var turns =
        takeTurns(bucket ->
            new ForwardingBucket(bucket) {
              @Override
              public Watch watch(WatchOptions options, WatchListener listener) {
                return super.watch(options, withoutGrants(listener));
              }
            });

    assertEquals(turns.stream().sorted().distinct().toList(), turns);
  }

  private static WatchListener withoutGrants(WatchListener listener) {
    return new ForwardingListener(listener) {
      @Override
      public void onEntry(Entry entry) {
        if (!entry.key().equals("lock.a") || entry.isMarker()) {
          super.onEntry(entry);
        }
      }
    };
  }

  /** Until the client queues, each create loses to a holder who has left before it is read. */
  @Test
  void shouldQueueWhenCreateConflictsButReadsShowNoHolder() {
    var conflict = new AlreadyExistsException("key 'lock.a' exists");
    var queued = new AtomicBoolean();
    var store =
        plainStore(bucket ->
            new ForwardingBucket(bucket) {
              @Override
              public CompletionStage<Long> createAsync(
                  String key, Bytes value, WriteOptions options) {
                if (!key.equals("lock.a")) {
                  queued.set(true);
                }
                return queued.get()
                    ? super.createAsync(key, value, options)
                    : CompletableFuture.failedFuture(conflict);
              }
            });

    assertTrue(get(locksOn(store).mutex("a").acquireAsync(TTL)).held());
  }

  @Test
  void shouldReportTheHolderWhenAListingOmitsTheLockKey() {
    var store =
        plainStore(bucket ->
            new ForwardingBucket(bucket) {
              @Override
              public CompletionStage<Listing<Entry>> entriesAsync(String... filters) {
                return CompletableFuture.completedFuture(new Listing<>(List.of(), 0));
              }
            });
    var locks = locksOn(store);
    var held = get(locks.mutex("a").acquireAsync(TTL));

    assertEquals(held.token(), get(locks.statusAsync("a")).holder().orElseThrow().token());
    assertEquals(Optional.empty(), get(locks.statusAsync("b")).holder());
  }

  @Test
  void shouldReturnEmptyFromTryAcquireWhenCreatingTheLockKeyConflicts() {
    var store =
        plainStore(bucket ->
            new ForwardingBucket(bucket) {
              @Override
              public CompletionStage<Long> createAsync(
                  String key, Bytes value, WriteOptions options) {
                return CompletableFuture.failedFuture(new AlreadyExistsException("exists"));
              }
            });

    assertEquals(Optional.empty(), get(locksOn(store).mutex("a").tryAcquireAsync()));
  }

  /** The waiter's watch still shows the entry of its first create, whose reply was lost. */
  @Test
  void shouldNotReuseAFencingTokenFromADeletedBucket() {
    var server = world.server().store();
    var other = locksOn(atTheServer()).mutex("a");
    var first = get(other.acquireAsync(LONG));
    var reply = new CompletableFuture<Long>();
    var loseReply = new AtomicBoolean(true);
    var store =
        plainStore(bucket ->
            new ForwardingBucket(bucket) {
              @Override
              public Watch watch(WatchOptions options, WatchListener listener) {
                return super.watch(options, ignoringTheEnd(listener));
              }

              @Override
              public CompletionStage<Long> updateAsync(
                  String key, Bytes value, long revision, WriteOptions options) {
                if (!loseReply.getAndSet(false)) {
                  return super.updateAsync(key, value, revision, options);
                }
                var _ =
                    server
                        .bucketAsync("locks")
                        .thenCompose(locks -> locks.putAsync("lock.a", Bytes.EMPTY, options));
                return reply;
              }
            });
    var waiting = locksOn(store).mutex("a").acquireAsync(LONG);
    world.time().advance(Duration.ofMillis(200));
    get(first.releaseAsync());
    world.time().advance(Duration.ofMillis(100));
    assertFalse(loseReply.get());

    get(server.deleteBucketAsync("locks"));
    var second = get(other.acquireAsync(LONG));
    get(second.releaseAsync());
    reply.completeExceptionally(new IndeterminateException("no reply"));

    assertTrue(get(waiting).token().isAfter(second.token()));
  }

  /** A watch on NATS learns of a deleted bucket only when its heartbeats stop. */
  private static WatchListener ignoringTheEnd(WatchListener listener) {
    return new ForwardingListener(listener) {
      @Override
      public void onResync(CompactedException reason) {}

      @Override
      public void onClosed(HoldfastException reason) {}
    };
  }

  /** Lets four clients take a lock 50 times each, and returns the tokens in order of grant. */
  private List<FencingToken> takeTurns(UnaryOperator<Bucket> wrapper) {
    var tokens = new ArrayList<FencingToken>();
    var turns = new ArrayList<CompletionStage<ReleaseOutcome>>();
    for (int client = 0; client < 4; client++) {
      var mutex = locksOn(plainStore(wrapper)).mutex("a");
      for (int i = 0; i < 50; i++) {
        turns.add(
            mutex
                .acquireAsync(LONG)
                .thenCompose(held -> {
                  tokens.add(held.token());
                  return held.releaseAsync();
                }));
      }
    }
    turns.forEach(turn -> assertEquals(ReleaseOutcome.RELEASED, get(turn)));
    return tokens;
  }

  private KeyValueStore plainStore(UnaryOperator<Bucket> wrapper) {
    return new ForwardingStore(bob.plainStore(TtlPrecision.NONE), wrapper);
  }

  private static class ForwardingListener implements WatchListener {
    private final WatchListener target;

    ForwardingListener(WatchListener target) {
      this.target = target;
    }

    @Override
    public void onEntry(Entry entry) {
      target.onEntry(entry);
    }

    @Override
    public void onSynced(long revision) {
      target.onSynced(revision);
    }

    @Override
    public void onCaughtUp(long revision) {
      target.onCaughtUp(revision);
    }

    @Override
    public void onResync(CompactedException reason) {
      target.onResync(reason);
    }

    @Override
    public void onClosed(HoldfastException reason) {
      target.onClosed(reason);
    }
  }

  private <T> T get(CompletionStage<T> stage) {
    return VirtualTime.await(world.time(), stage, LONG);
  }

  private Locks locksOn(KeyValueStore store) {
    return Locks.on(store, LocksOptions.on(bob.scheduler()).random(new SplittableRandom(seeds++)));
  }

  /** Releases after a millisecond, and asks for it at the same instant. */
  private void takeAgainAndAgain(Mutex mutex) {
    var _ =
        mutex
            .acquireAsync(LONG)
            .thenAccept(held -> {
              rounds++;
              bob.scheduler().schedule(Duration.ofMillis(1), () -> comeBack(held, mutex));
            });
  }

  private void comeBack(MutexHandle held, Mutex mutex) {
    var _ = held.releaseAsync().thenRun(() -> takeAgainAndAgain(mutex));
  }

  /** Without latency. */
  private KeyValueStore atTheServer() {
    var capabilities = bob.plainStore(TtlPrecision.NONE).capabilities();
    return new ForwardingStore(world.server().store()) {
      @Override
      public Capabilities capabilities() {
        return capabilities;
      }
    };
  }
}
