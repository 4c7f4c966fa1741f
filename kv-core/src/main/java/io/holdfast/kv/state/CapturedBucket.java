package io.holdfast.kv.state;

import io.holdfast.kv.BucketConfig;
import io.holdfast.kv.StoredConsumer;
import io.holdfast.kv.StoredEntry;
import io.holdfast.kv.watch.SourcePosition;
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
