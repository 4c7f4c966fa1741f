package io.holdfast.kv.internal.engine.state;

import io.holdfast.kv.BucketConfig;
import io.holdfast.kv.internal.engine.table.SourcePosition;
import io.holdfast.kv.internal.engine.table.StoredConsumer;
import io.holdfast.kv.internal.engine.table.StoredEntry;
import java.util.Collection;
import java.util.List;
import java.util.SortedMap;

/**
 * An immutable snapshot of one bucket.
 *
 * @param sourcePositions the copy position of each source
 * @param entries the entries in revision order
 * @param foreign the retained NATS message IDs, oldest first
 * @param clients the stored outcomes per client, least recently active first
 */
record CapturedBucket(
    BucketConfig config,
    long incarnation,
    long createdWallNanos,
    long lastRevision,
    String lastMessageId,
    long traceFloor,
    SortedMap<String, SourcePosition> sourcePositions,
    SortedMap<String, StoredConsumer> consumers,
    Collection<StoredEntry> entries,
    Collection<DeduplicationTable.Accepted> foreign,
    List<ClientOutcomes.Captured> clients) {}
