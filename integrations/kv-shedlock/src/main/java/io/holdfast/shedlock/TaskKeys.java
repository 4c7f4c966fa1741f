package io.holdfast.shedlock;

import io.holdfast.kv.Bucket;
import io.holdfast.kv.BucketConfig;
import io.holdfast.kv.Capabilities;
import io.holdfast.kv.InvalidArgumentException;
import io.holdfast.kv.KeyValueStore;
import io.holdfast.kv.NotFoundException;
import io.holdfast.locks.MutexHandle;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.time.Duration;

/**
 * Locates the {@link TaskKey} of each lock. On plain NATS, every key of the lock bucket expires
 * with the lease, so these keys have a bucket of their own, which is created on first use.
 */
record TaskKeys(KeyValueStore store, String lockBucket) {
  /** Some NATS accounts require a limit. */
  private static final long MAX_BYTES = 8L << 20;

  /** Returns whether the key of a lock exists. */
  boolean exists(String lock) throws InterruptedException {
    try {
      return store.bucket(isPlain() ? plainBucket() : lockBucket).get(key(lock)).isPresent();
    } catch (NotFoundException neverNeeded) {
      return false;
    }
  }

  /** Returns the key for the task that has a lock, without writing it. */
  TaskKey open(MutexHandle held) throws InterruptedException {
    boolean plain = isPlain();
    Bucket bucket = plain ? openPlain() : store.bucket(lockBucket);
    return new TaskKey(bucket, key(held.name()), held.token(), plain);
  }

  /** Not cached: a store that connects in the background learns its capabilities later. */
  private boolean isPlain() {
    return !store.capabilities().ownedKeys() || !store.capabilities().transactions();
  }

  private Bucket openPlain() throws InterruptedException {
    if (store.capabilities().perKeyTtl() == Capabilities.TtlPrecision.NONE) {
      throw new InvalidArgumentException(
          "lockAtMostFor and lockAtLeastFor need per-key TTLs, which '"
              + store.capabilities().description()
              + "' does not support: use NATS 2.11 or newer, or a Holdfast server. Tasks without"
              + " lockAtLeastFor also work with ShedLockOptions.takeoverAfterLease(), or in Spring"
              + " holdfast.integrations.shedlock-takeover-after-lease=true");
    }
    try {
      return store.bucket(plainBucket());
    } catch (NotFoundException firstUse) {
      return store.openOrCreateBucket(
          BucketConfig.builder(plainBucket())
              .description("Lock durations of ShedLock tasks")
              .replicas(store.bucket(lockBucket).status().config().replicas())
              .maxBytes(MAX_BYTES)
              .limitMarkerTtl(Duration.ofSeconds(1))
              .build());
    }
  }

  private String plainBucket() {
    return lockBucket + "-shedlock";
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
