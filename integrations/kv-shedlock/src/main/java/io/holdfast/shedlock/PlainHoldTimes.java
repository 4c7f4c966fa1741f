package io.holdfast.shedlock;

import io.holdfast.kv.AlreadyExistsException;
import io.holdfast.kv.Bucket;
import io.holdfast.kv.BucketConfig;
import io.holdfast.kv.Bytes;
import io.holdfast.kv.Capabilities;
import io.holdfast.kv.Entry;
import io.holdfast.kv.InvalidArgumentException;
import io.holdfast.kv.KeyValueStore;
import io.holdfast.kv.NotFoundException;
import io.holdfast.kv.WriteOptions;
import io.holdfast.kv.WrongRevisionException;
import io.holdfast.locks.MutexHandle;
import java.time.Duration;
import java.util.Optional;

/**
 * Enforces {@code lockAtLeastFor} on plain NATS. Every key of the lock bucket expires with the
 * lease there, so these keys have a bucket of their own, which is created on first use.
 */
record PlainHoldTimes(KeyValueStore store, String lockBucket) {
  /** Some NATS accounts require a limit. */
  private static final long MAX_BYTES = 8L << 20;

  /** Starts the minimum hold time. Returns false if an earlier task's has not elapsed. */
  boolean begin(String key, MutexHandle held, Duration minimum) throws InterruptedException {
    if (!MinimumHoldTimes.isPositive(minimum)) {
      return find(key).isEmpty();
    }
    try {
      open().create(key, value(held), expiring(minimum));
      return true;
    } catch (AlreadyExistsException running) {
      return false;
    }
  }

  /**
   * Restarts the minimum hold time, unless the lock has been lost. The write is conditional on what
   * was read during the hold, so it cannot replace the key of a later holder.
   */
  void replace(String key, MutexHandle held, Duration minimum) throws InterruptedException {
    Optional<Entry> found = find(key);
    if (!held.held()) {
      return;
    }
    if (found.isEmpty()) {
      begin(key, held, minimum);
      return;
    }
    try {
      if (MinimumHoldTimes.isPositive(minimum)) {
        open().update(key, value(held), found.get().revision(), expiring(minimum));
      } else {
        open().delete(key, found.get().revision());
      }
    } catch (WrongRevisionException expired) {
      if (held.held()) {
        begin(key, held, minimum);
      }
    }
  }

  private Optional<Entry> find(String key) throws InterruptedException {
    try {
      return store.bucket(name()).get(key);
    } catch (NotFoundException neverNeeded) {
      return Optional.empty();
    }
  }

  private Bucket open() throws InterruptedException {
    if (store.capabilities().perKeyTtl() == Capabilities.TtlPrecision.NONE) {
      throw new InvalidArgumentException(
          "lockAtLeastFor needs per-key TTLs, which '"
              + store.capabilities().description()
              + "' does not support: use NATS 2.11 or newer, or a Holdfast server");
    }
    try {
      return store.bucket(name());
    } catch (NotFoundException firstUse) {
      return store.openOrCreateBucket(
          BucketConfig.builder(name())
              .description("lockAtLeastFor of ShedLock tasks")
              .replicas(store.bucket(lockBucket).status().config().replicas())
              .maxBytes(MAX_BYTES)
              .limitMarkerTtl(Duration.ofSeconds(1))
              .build());
    }
  }

  private String name() {
    return lockBucket + "-shedlock";
  }

  private static Bytes value(MutexHandle held) {
    return Bytes.utf8(held.token().toString());
  }

  /** Rounds up to whole seconds, the resolution of TTLs in NATS. */
  private static WriteOptions expiring(Duration minimum) {
    return WriteOptions.DEFAULT.ttl(Duration.ofSeconds(minimum.plusMillis(999).toSeconds()));
  }
}
