package io.holdfast.kv.internal.engine.table;

import io.holdfast.kv.BucketConfig;

/**
 * The immutable status of a bucket. Publishing it atomically makes all entries up to {@code
 * lastRevision} visible.
 *
 * @param contents the entry indexes, replaced when a snapshot is installed
 */
record PublishedState(
    Contents contents,
    BucketConfig config,
    long lastRevision,
    Losses losses,
    long entries,
    long keys,
    long bytes) {}
