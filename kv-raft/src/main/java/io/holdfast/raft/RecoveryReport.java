package io.holdfast.raft;

import io.holdfast.kv.FencingToken;
import java.time.Duration;
import java.time.Instant;

/**
 * Describes the store that a restore or recovery creates.
 *
 * @param lastWrite the time of the last write that it contains
 * @param buckets the number of buckets
 * @param entries the number of values and markers
 * @param tokenFloor a token that all new tokens exceed
 * @param lockDelay how long the store runs before it grants locks
 */
public record RecoveryReport(
    Instant lastWrite, int buckets, long entries, FencingToken tokenFloor, Duration lockDelay) {}
