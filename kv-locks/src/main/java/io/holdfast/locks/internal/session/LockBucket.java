package io.holdfast.locks.internal.session;

import io.holdfast.kv.Bucket;
import io.holdfast.kv.BucketConfig;
import io.holdfast.kv.Capabilities;
import io.holdfast.kv.InvalidArgumentException;
import io.holdfast.kv.KeyValueStore;
import io.holdfast.kv.NotFoundException;
import io.holdfast.kv.StorageKind;
import io.holdfast.kv.Waiting;
import io.holdfast.kv.internal.LockLayout;
import io.holdfast.kv.internal.ServerMessages;
import io.holdfast.kv.internal.logging.Log;
import io.holdfast.kv.internal.text.DurationText;
import io.holdfast.locks.LocksOptions;
import io.holdfast.locks.internal.protocol.MarkerTimes;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Opens the bucket for leases, tickets and locks. Rejects settings that could drop their entries,
 * which would break mutual exclusion.
 */
public final class LockBucket {
  /**
   * An upper bound for the headers of any record. An escaped owner label alone can take 1,800
   * bytes.
   */
  private static final int LARGEST_RECORD = 4096;

  /** The size of the bucket in a NATS account that requires a limit. */
  private static final long BOUNDED_BYTES = 64L << 20;

  private static final long MIN_BOUNDED_BYTES = 1L << 20;
  private static final int MAX_BYTES_REQUIRED = 10113;

  /** The NATS errors for too few servers, no cluster, and no account limits for a replica count. */
  private static final List<Integer> TOO_MANY_REPLICAS = List.of(10005, 10074, 10120);

  private static final Log log = Log.of(LockBucket.class);

  private LockBucket() {}

  /**
   * Opens or creates the bucket. Fails with {@link InvalidArgumentException} if it is unsuitable.
   */
  static CompletionStage<Bucket> open(KeyValueStore store, LocksOptions options) {
    Capabilities server = store.capabilities();
    if (isPlain(server) || server.durability() != Capabilities.Durability.UNKNOWN) {
      return open(store, options, server);
    }
    // A store that connects in the background only assumes its capabilities until it has a reply.
    return store
        .bucketAsync(options.bucket())
        .handle((bucket, failure) ->
            failure == null || Waiting.causeOf(failure) instanceof NotFoundException
                ? open(store, options, store.capabilities())
                : CompletableFuture.<Bucket>failedStage(failure))
        .thenCompose(opening -> opening);
  }

  private static CompletionStage<Bucket> open(
      KeyValueStore store, LocksOptions options, Capabilities server) {
    boolean plain = isPlain(server);
    Duration ttl = plain ? options.leaseTtl() : Duration.ZERO;
    int replicas = plain ? options.replicas().orElse(server.recommendedReplicas()) : 1;
    return openOrCreate(
            store, config(options.bucket(), ttl, replicas, server), options.replicas().isEmpty())
        .thenCompose(bucket ->
            bucket
                .statusAsync()
                .thenApply(status -> {
                  check(status.config(), ttl);
                  if (plain) {
                    checkSafeOnNats(status.config(), replicas, server);
                  }
                  return bucket;
                }));
  }

  /** Returns whether locks expire through the bucket's TTL, as on plain NATS. */
  static boolean isPlain(Capabilities server) {
    return !server.ownedKeys() || !server.transactions();
  }

  private static BucketConfig config(String name, Duration ttl, int replicas, Capabilities store) {
    // Servers without per-key TTL do not support expiry markers either.
    boolean marking = store.perKeyTtl() != Capabilities.TtlPrecision.NONE;
    return BucketConfig.builder(name)
        .description(LockLayout.DESCRIPTION)
        .ttl(ttl)
        .replicas(replicas)
        .limitMarkerTtl(marking ? MarkerTimes.EXPIRED : Duration.ZERO)
        .build();
  }

  private static CompletionStage<Bucket> openOrCreate(
      KeyValueStore store, BucketConfig config, boolean fewerReplicasAllowed) {
    return store
        .openOrCreateBucketAsync(config)
        .exceptionallyCompose(failure -> {
          BucketConfig.Builder next = config.toBuilder();
          if (config.maxBytes() < 0 && isNatsError(failure, MAX_BYTES_REQUIRED)) {
            next.maxBytes(BOUNDED_BYTES);
          } else if (fewerReplicasAllowed
              && config.replicas() > 1
              && TOO_MANY_REPLICAS.stream().anyMatch(code -> isNatsError(failure, code))) {
            next.replicas(config.replicas() - 1);
          } else {
            return CompletableFuture.failedStage(failure);
          }
          return openOrCreate(store, next.build(), fewerReplicasAllowed);
        });
  }

  /** Refuses the settings with which a NATS server can grant a lock twice. */
  static void checkSafeOnNats(BucketConfig found, int wantedReplicas, Capabilities server) {
    if (found.storage() == StorageKind.MEMORY) {
      throw unsafe(
          found,
          "it is stored in memory, so a restart can grant a lock twice and reset the fencing tokens; recreate it with file storage");
    }
    if (found.replicas() > 1
        && server.recommendedReplicas() == 1
        && server.perKeyTtl() == Capabilities.TtlPrecision.NONE) {
      throw unsafe(
          found,
          "NATS before 2.10 can grant a lock twice in a replicated bucket; upgrade the servers, or use one replica");
    }
    if (found.replicas() < wantedReplicas) {
      log.warn(
          "Lock bucket '{}' has {} of {} replicas, so the loss of a server can end every hold and reset the fencing tokens; run 'nats stream edit KV_{} --replicas {}'",
          found.name(),
          found.replicas(),
          wantedReplicas,
          found.name(),
          wantedReplicas);
    }
  }

  private static InvalidArgumentException unsafe(BucketConfig found, String why) {
    return new InvalidArgumentException(
        "bucket '" + found.name() + "' cannot be used for locks: " + why);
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
    // Some NATS accounts require a limit. It is safe if a full bucket rejects writes.
    boolean safeLimit =
        !ttl.isZero() && found.flags().discardNew() && found.maxBytes() >= MIN_BOUNDED_BYTES;
    if (found.maxBytes() != -1 && !safeLimit) {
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
              + "' cannot be used for locks or leases: "
              + String.join(", ", wrong)
              + "; update its configuration or use another bucket");
    }
  }

  /** The remote store ends the message of a rejected request with the server's error code. */
  private static boolean isNatsError(Throwable failure, int code) {
    return Waiting.causeOf(failure) instanceof InvalidArgumentException rejected
        && String.valueOf(rejected.getMessage()).endsWith(ServerMessages.codeSuffix(code));
  }
}
