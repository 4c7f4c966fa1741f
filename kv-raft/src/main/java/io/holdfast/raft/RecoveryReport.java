package io.holdfast.raft;

import io.holdfast.kv.FencingToken;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.Map;
import java.util.TreeMap;

/**
 * Describes the store that a restore or recovery creates.
 *
 * @param lastWrite the time of the last write that it contains
 * @param buckets the number of buckets
 * @param entries the number of values and markers
 * @param tokenFloor a token that all new tokens exceed
 * @param lockDelay how long the store runs before it grants locks
 * @param bucketDelays the buckets that accept owned keys only after a longer delay, by name
 */
public record RecoveryReport(
    Instant lastWrite,
    int buckets,
    long entries,
    FencingToken tokenFloor,
    Duration lockDelay,
    Map<String, Duration> bucketDelays) {
  /** Copies the map, in the order of its names. */
  public RecoveryReport {
    bucketDelays = Collections.unmodifiableMap(new TreeMap<>(bucketDelays));
  }
}
