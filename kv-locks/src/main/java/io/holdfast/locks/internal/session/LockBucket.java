package io.holdfast.locks.internal.session;

import io.holdfast.kv.AlreadyExistsException;
import io.holdfast.kv.Bucket;
import io.holdfast.kv.BucketConfig;
import io.holdfast.kv.Capabilities;
import io.holdfast.kv.InvalidArgumentException;
import io.holdfast.kv.KeyValueStore;
import io.holdfast.kv.NotFoundException;
import io.holdfast.kv.time.DurationText;
import io.holdfast.locks.LocksOptions;
import io.holdfast.locks.internal.protocol.MarkerTimes;
import java.time.Duration;
import java.util.ArrayList;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Opens the bucket for leases, tickets and locks. Rejects settings that could drop their entries,
 * which would break mutual exclusion.
 */
final class LockBucket {
  /**
   * An upper bound for the headers of any record. An escaped owner label alone can take 1,800
   * bytes.
   */
  private static final int LARGEST_RECORD = 4096;

  private LockBucket() {}

  /**
   * Opens or creates the bucket. Fails with {@link InvalidArgumentException} if it is unsuitable.
   *
   * @param plain whether locks expire through the bucket's TTL, as on plain NATS
   */
  static CompletionStage<Bucket> open(KeyValueStore store, LocksOptions options, boolean plain) {
    Duration ttl = plain ? options.leaseTtl() : Duration.ZERO;
    return openOrCreate(store, config(options.bucket(), ttl, store.capabilities()))
        .thenCompose(
            bucket ->
                bucket
                    .statusAsync()
                    .thenApply(
                        status -> {
                          check(status.config(), ttl);
                          return bucket;
                        }));
  }

  private static BucketConfig config(String name, Duration ttl, Capabilities store) {
    // Servers without per-key TTL do not support expiry markers either.
    boolean marking = store.perKeyTtl() != Capabilities.TtlPrecision.NONE;
    return BucketConfig.builder(name)
        .description("leases, tickets and locks; see docs/lock-protocol.md")
        .ttl(ttl)
        .limitMarkerTtl(marking ? MarkerTimes.EXPIRED : Duration.ZERO)
        .build();
  }

  private static CompletionStage<Bucket> openOrCreate(KeyValueStore store, BucketConfig config) {
    String name = config.name();
    return store
        .bucketAsync(name)
        .exceptionallyCompose(
            missing ->
                isA(missing, NotFoundException.class)
                    ? store.createBucketAsync(config)
                    : CompletableFuture.failedStage(missing))
        .exceptionallyCompose(
            raced ->
                isA(raced, AlreadyExistsException.class)
                    ? store.bucketAsync(name)
                    : CompletableFuture.failedStage(raced));
  }

  /**
   * Validates the settings. {@code ttl} is the required bucket TTL, or zero if keys have their own.
   */
  private static void check(BucketConfig found, Duration ttl) {
    var wrong = new ArrayList<String>();
    if (ttl.isZero() && !found.ttl().isZero()) {
      wrong.add("its ttl is " + DurationText.of(found.ttl()) + " instead of none");
    } else if (!ttl.isZero() && found.ttl().isZero()) {
      wrong.add(
          "it needs a TTL of " + DurationText.of(ttl) + " so that locks of crashed clients expire");
    } else if (found.ttl().compareTo(ttl) < 0) {
      wrong.add(
          "its ttl is "
              + DurationText.of(found.ttl())
              + ", shorter than that of the leases, "
              + DurationText.of(ttl));
    }
    if (found.maxBytes() != -1) {
      wrong.add("its maximum size is " + found.maxBytes() + " bytes instead of unlimited");
    }
    if (found.maxValueBytes() >= 0 && found.maxValueBytes() < LARGEST_RECORD) {
      wrong.add(
          "its maximum value size is "
              + found.maxValueBytes()
              + " bytes instead of unlimited, or at least "
              + LARGEST_RECORD);
    }
    if (found.history() != 1) {
      wrong.add("its history is " + found.history() + " instead of 1");
    }
    if (ttl.isZero() && !found.flags().perKeyTtl()) {
      wrong.add("its per-key ttl is off instead of on");
    }
    if (!found.flags().allowRollup() || found.flags().denyPurge()) {
      wrong.add("it denies purges, which are needed to release locks");
    }
    if (!wrong.isEmpty()) {
      throw new InvalidArgumentException(
          "bucket '"
              + found.name()
              + "' cannot be used for locks: "
              + String.join(", ", wrong)
              + "; update its configuration or use another bucket");
    }
  }

  private static boolean isA(Throwable error, Class<? extends Throwable> type) {
    return type.isInstance(error)
        || (error.getCause() != null && type.isInstance(error.getCause()));
  }
}
