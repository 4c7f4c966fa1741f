package io.holdfast.shedlock;

import io.holdfast.kv.Bytes;
import io.holdfast.kv.Headers;
import io.holdfast.kv.KeyValueStore;
import io.holdfast.kv.Operation;
import io.holdfast.kv.Transaction;
import io.holdfast.kv.Ttl;
import io.holdfast.kv.WriteOptions;
import io.holdfast.locks.GuardedBucket;
import io.holdfast.locks.MutexHandle;
import io.holdfast.locks.internal.namespace.NameCollisions;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.time.Duration;

/**
 * Enforces {@code lockAtLeastFor} with a key that has that TTL. The key is written before the task
 * starts and is not tied to a lease, so it outlives a crashed process. Only the lock's holder reads
 * or writes it. Immutable.
 */
final class MinimumHoldTimes {
  /** The same marker TTL that the locks use. */
  private static final Ttl MARKER = Ttl.of(Duration.ofSeconds(5));

  private final KeyValueStore store;
  private final String bucket;
  private final PlainHoldTimes plain;
  private final NameCollisions collisions;

  MinimumHoldTimes(KeyValueStore store, String bucket, NameCollisions collisions) {
    this.collisions = collisions;
    this.store = store;
    this.bucket = bucket;
    this.plain = new PlainHoldTimes(store, bucket);
  }

  /** Not cached: a store that connects in the background learns its capabilities later. */
  private boolean isPlain() {
    return !store.capabilities().ownedKeys() || !store.capabilities().transactions();
  }

  /** Starts the minimum hold time. Returns false if an earlier task's has not elapsed. */
  boolean begin(MutexHandle held, Duration minimum) throws InterruptedException {
    if (isPlain()) {
      return plain.begin(key(held.name()), held, minimum);
    }
    var earlier = store.bucket(bucket).get(key(held.name()));
    if (earlier.isPresent()) {
      collisions.check(held.name(), earlier.get());
      return false;
    }
    if (isPositive(minimum)) {
      write(held, put(held, minimum));
    }
    return true;
  }

  /**
   * Restarts the minimum hold time from now.
   *
   * @throws io.holdfast.locks.LockLostException if the lock has been lost
   */
  void replace(MutexHandle held, Duration minimum) throws InterruptedException {
    if (isPlain()) {
      plain.replace(key(held.name()), held, minimum);
      return;
    }
    write(
        held,
        isPositive(minimum)
            ? put(held, minimum)
            : new Operation.Purge(key(held.name()), Headers.NONE, MARKER));
  }

  private void write(MutexHandle held, Operation operation) throws InterruptedException {
    new GuardedBucket(store.bucket(bucket), held)
        .commit(Transaction.always().then(operation).build());
  }

  private Operation put(MutexHandle held, Duration minimum) {
    return WriteOptions.DEFAULT
        .ttl(minimum)
        .headers(collisions.headers())
        .put(key(held.name()), Bytes.utf8(held.token().toString()));
  }

  /** Tests for at least one millisecond, the resolution of the store's TTLs. */
  static boolean isPositive(Duration minimum) {
    return minimum.toMillis() > 0;
  }

  /** Escapes the name as in the lock's own key; see {@code docs/contributing/lock-protocol.md}. */
  private static String key(String lock) {
    return "shedlock."
        + URLEncoder.encode(lock, StandardCharsets.UTF_8)
            .replace("+", "%20")
            .replace("*", "%2A")
            .replace(".", "%2E")
            .replace("%2F", "/")
            .replace('%', '=');
  }
}
