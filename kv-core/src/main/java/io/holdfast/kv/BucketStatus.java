package io.holdfast.kv;

import java.time.Instant;

/**
 * The status of a bucket at one revision. Immutable.
 *
 * @param config the configuration
 * @param incarnation distinguishes this bucket from deleted buckets of the same name
 * @param created the wall-clock creation time
 * @param entries the number of retained entries, including markers and history
 * @param keys the number of keys with a retained value or marker
 * @param bytes the size of retained keys, headers and values
 * @param firstRevision the oldest retained revision, or {@code lastRevision + 1} if the bucket is
 *     empty
 * @param lastRevision the last revision assigned, or 0 if none
 * @param traceFloor the compaction revision: a watch that is behind it must resynchronize
 */
public record BucketStatus(
    BucketConfig config,
    long incarnation,
    Instant created,
    long entries,
    long keys,
    long bytes,
    long firstRevision,
    long lastRevision,
    long traceFloor) {}
