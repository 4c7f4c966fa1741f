package io.holdfast.raft.internal.listener;

import java.time.Duration;

/**
 * Describes a completed snapshot.
 *
 * @param index the last log index included
 * @param bytes the size of the serialized state
 * @param took the time to write and sync it
 */
public record SnapshotReport(long index, long bytes, Duration took) {}
