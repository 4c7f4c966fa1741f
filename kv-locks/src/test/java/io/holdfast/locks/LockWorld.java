package io.holdfast.locks;

import static org.junit.jupiter.api.Assertions.assertThrows;

import io.holdfast.kv.Bucket;
import io.holdfast.kv.KeyValueStore;
import io.holdfast.kv.store.InMemoryStore;
import io.holdfast.simulation.support.VirtualTime;
import io.holdfast.testkit.simulation.ClientScheduler;
import io.holdfast.testkit.simulation.VirtualScheduler;
import java.time.Duration;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.function.UnaryOperator;
import java.util.random.RandomGenerator;

/** A store and lock clients in virtual time. Used by one thread. */
public final class LockWorld {
  static final Duration TTL = Duration.ofSeconds(10);
  static final Duration LONG = Duration.ofMinutes(5);

  private static final Duration BOUND = Duration.ofMinutes(10);

  final VirtualScheduler time;
  final KeyValueStore store;
  private final RandomGenerator random;

  public LockWorld(long seed) {
    time = new VirtualScheduler(seed);
    store = InMemoryStore.open(time);
    random = new SplittableRandom(seed);
  }

  /** A process with locks of its own. */
  public final class Peer {
    public final ClientScheduler scheduler;
    public final Link link = new Link(store, time);
    final Locks locks;

    private Peer(String name) {
      scheduler = time.client(name);
      locks =
          Locks.on(
              link.store(), LocksOptions.on(scheduler).owner(name).leaseTtl(TTL).random(random));
    }

    Leases leases(UnaryOperator<LocksOptions> adjust) {
      return Leases.on(link.store(), adjust.apply(LocksOptions.on(scheduler).random(random)));
    }

    CompletableFuture<MutexHandle> ask(String lock) {
      return locks.mutex(lock).acquireAsync(LONG);
    }

    /** Requests the lock, and returns once the request is queued. */
    CompletableFuture<MutexHandle> queue(String lock) {
      var asked = ask(lock);
      settle();
      return asked;
    }

    MutexHandle acquire(String lock) {
      return get(ask(lock));
    }
  }

  public Peer peer(String name) {
    return new Peer(name);
  }

  /** Runs all tasks that are due. */
  public void settle() {
    time.advance(Duration.ofMillis(1));
  }

  /** Runs until {@code stage} completes, and returns its value. */
  public <T> T get(CompletionStage<T> stage) {
    return VirtualTime.await(time, stage, BOUND);
  }

  /** Runs until {@code stage} fails, and returns its error. */
  Throwable failure(CompletionStage<?> stage) {
    return assertThrows(CompletionException.class, () -> get(stage)).getCause();
  }

  /** Returns the live keys of the lock bucket that match {@code filter}. */
  List<String> keys(String filter) {
    return get(bucket().keysAsync(filter)).items();
  }

  public Bucket bucket() {
    return get(store.bucketAsync("locks"));
  }

  /** Everything the bucket keeps, markers included. */
  long retained() {
    return get(bucket().statusAsync()).entries();
  }

  public long lastRevision() {
    return get(bucket().statusAsync()).lastRevision();
  }
}
