package io.holdfast.locks;

import io.holdfast.kv.KeyValueStore;
import io.holdfast.kv.store.InMemoryStore;
import io.holdfast.simulation.support.CallingThreads;
import java.time.Duration;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;

/**
 * Two lock clients with separate leases on one store. Only the actors run tasks and no timer fires,
 * so a caller that still waits for a free lock when both actors have returned has lost a wake-up.
 */
final class TwoClients {
  static final Duration TIMEOUT = Duration.ofHours(1);

  private final CallingThreads threads = new CallingThreads();
  private final KeyValueStore store = InMemoryStore.open(threads);
  final Locks first = client(1);
  final Locks second = client(2);

  private Locks client(long seed) {
    var locks = Locks.on(store, LocksOptions.on(threads).random(new SplittableRandom(seed)));
    // Creates the bucket and the lease now, so that the actors race on the lock itself.
    locks.mutex("setup" + seed).acquireAsync(TIMEOUT).join();
    return locks;
  }

  static String state(CompletableFuture<? extends Hold> acquire) {
    return acquire.isDone() ? (acquire.join().held() ? "holds" : "ended") : "waits";
  }

  /** Releases the winner's hold and returns the state of the loser. */
  static String afterRelease(CompletableFuture<Hold> a, CompletableFuture<Hold> b) {
    var winner = a.isDone() ? a : b;
    var loser = a.isDone() ? b : a;
    winner.thenAccept(Hold::releaseAsync);
    return state(loser);
  }
}
