package io.holdfast.locks.internal.protocol;

import io.holdfast.kv.Entry;
import io.holdfast.kv.internal.Durations;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;

/**
 * A lease as the store records it, for operators.
 *
 * @param label the owner, and its host if the client is of 0.6.0 or later
 * @param renewed the store's time of the last renewal
 * @param keys the attached keys, sorted
 */
public record StoredLease(
    String key, String owner, String label, Duration ttl, Instant renewed, List<String> keys) {

  /** Finds the leases among all live entries of a bucket, sorted by owner and key. */
  public static List<StoredLease> in(List<Entry> entries) {
    var attached = new HashMap<String, List<String>>();
    for (Entry entry : entries) {
      entry
          .owner()
          .ifPresent(lease ->
              attached.computeIfAbsent(lease.key(), key -> new ArrayList<>()).add(entry.key()));
    }
    return entries.stream()
        .filter(entry -> LockKeys.isLease(entry.key()) && entry.ttl().isFinite())
        .map(entry ->
            new StoredLease(
                entry.key(),
                LeaseRecord.ownerOf(entry),
                LockRecord.label(entry),
                Duration.ofNanos(entry.ttl().nanos()),
                Instant.EPOCH.plusNanos(entry.renewedEpochNanos()),
                attached.getOrDefault(entry.key(), List.of()).stream().sorted().toList()))
        .sorted(Comparator.comparing(StoredLease::owner).thenComparing(StoredLease::key))
        .toList();
  }

  /** Estimates the time until expiry. The store does not count its own downtime; this does. */
  public Duration remaining(Instant now) {
    Duration left = Duration.between(now, renewed.plus(ttl));
    return left.isNegative() ? Duration.ZERO : Durations.min(left, ttl);
  }
}
