package io.holdfast.kv.internal;

import io.holdfast.kv.LeaseRef;
import io.holdfast.kv.Ttl;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionStage;

/**
 * A {@code Bucket} that can renew leases with a <em>keep-alive</em>. Unlike a write, that takes no
 * revision, causes no watch event and can be repeated. Thread-safe.
 */
public interface LeaseKeeper {
  /** The most leases in one keep-alive. */
  int MAX_LEASES = 512;

  /**
   * Restarts the TTLs of leases.
   *
   * @param renewals 1 to {@link #MAX_LEASES} leases
   * @param urgent if false, the store may wait briefly, to write many keep-alives together
   * @return fails with {@code InvalidArgumentException} if the store has no keep-alives, as during
   *     an upgrade
   */
  CompletionStage<Result> keepAlive(List<Renewal> renewals, boolean urgent);

  /** Returns whether the store may be a cluster, whose elections a lease must outlast. */
  boolean mayFailOver();

  /**
   * One lease of a keep-alive.
   *
   * @param ttl the TTL that its holder counts on
   * @param renewedNanos the {@link Result#leaseNanos} of its last confirmed keep-alive, or 0
   */
  record Renewal(LeaseRef lease, Ttl ttl, long renewedNanos) {
    /** Returns the shortest TTL of some renewals. */
    public static Duration shortestTtl(List<Renewal> renewals) {
      long nanos = Long.MAX_VALUE;
      for (Renewal renewal : renewals) {
        nanos = Math.min(nanos, renewal.ttl.nanos());
      }
      return Duration.ofNanos(nanos);
    }
  }

  /**
   * The result of a keep-alive. It has renewed every lease whose index is in neither list.
   *
   * @param leaseNanos the store's lease time, from which the TTLs now count
   * @param refused the leases that have ended or have another TTL, or all if the bucket has a TTL
   *     or is read-only
   * @param behind the leases whose last keep-alive the store lacks, because it is an old copy
   */
  record Result(long leaseNanos, List<Integer> refused, List<Integer> behind) {
    /** Copies the lists. */
    public Result {
      refused = List.copyOf(refused);
      behind = List.copyOf(behind);
    }
  }
}
