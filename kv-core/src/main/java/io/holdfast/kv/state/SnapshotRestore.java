package io.holdfast.kv.state;

import io.holdfast.kv.BucketSource;
import io.holdfast.kv.DamagedException;
import io.holdfast.kv.FencingToken;
import io.holdfast.kv.LeaseRef;
import io.holdfast.kv.StoredEntry;
import io.holdfast.kv.command.LeaseTime;
import io.holdfast.kv.command.WallTime;
import io.holdfast.kv.internal.BucketMode;
import io.holdfast.kv.log.MemberList;
import io.holdfast.kv.watch.SourcePosition;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.time.Duration;
import java.time.Instant;
import java.util.AbstractCollection;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Rewrites a snapshot as the first state of a new store (guarantee G46). The old store may have run
 * on after the snapshot, so incarnations and revisions jump ahead, and the leases of lock clients
 * end. The snapshot is streamed twice; only leases and the keys they own are held in memory.
 */
public final class SnapshotRestore {
  /** Marks the lease of a lock client; see {@code docs/contributing/lock-protocol.md}. */
  private static final String LEASE_HEADER = "Lease-Renewal";

  private final SnapshotHeader header;
  private final Map<String, Scanned> buckets = new HashMap<>();
  private long entries;
  private long lastRevision;
  private long longestLeaseNanos;

  /**
   * What the first pass found in a bucket.
   *
   * @param ended the revisions of the leases that end, and of the keys they own
   */
  private record Scanned(int position, long incarnation, Set<Long> ended) {}

  /** An entry, and its identity as the owner of other keys. */
  private record Leased(long revision, LeaseRef reference) {
    Leased(StoredEntry entry) {
      this(entry.revision(), new LeaseRef(entry.key(), entry.birth()));
    }
  }

  /** Scans a snapshot. */
  public SnapshotRestore(InputStream snapshot) throws IOException {
    var reader = new SnapshotReader(snapshot);
    this.header = reader.readHeader();
    reader.stream(this::scan);
  }

  private void scan(CapturedBucket bucket) {
    var ending = new ArrayDeque<Leased>();
    var owned = new HashMap<LeaseRef, List<Leased>>();
    for (StoredEntry entry : bucket.entries()) {
      entries++;
      if (entry.birth() == 0) {
        continue;
      }
      if (entry.ttl().isFinite() && entry.headers().first(LEASE_HEADER).isPresent()) {
        ending.add(new Leased(entry));
        longestLeaseNanos = Math.max(longestLeaseNanos, entry.ttl().nanos());
      }
      entry
          .owner()
          .ifPresent(
              owner ->
                  owned.computeIfAbsent(owner, first -> new ArrayList<>()).add(new Leased(entry)));
    }
    // The reader is sequential, so these must be consumed too.
    bucket.foreign().forEach(skipped -> {});
    bucket.clients().forEach(skipped -> {});
    var ended = new HashSet<Long>();
    for (Leased next = ending.poll(); next != null; next = ending.poll()) {
      if (ended.add(next.revision())) {
        ending.addAll(owned.getOrDefault(next.reference(), List.of()));
      }
    }
    entries -= ended.size();
    lastRevision = Math.max(lastRevision, bucket.lastRevision());
    buckets.put(bucket.config().name(), new Scanned(buckets.size(), bucket.incarnation(), ended));
  }

  /** Returns the time of the last write in the snapshot. */
  public Instant lastWrite() {
    return new WallTime(header.wallNanos()).instant();
  }

  /** Returns whether the snapshot proves that a clock showing {@code now} cannot order tokens. */
  public boolean isAheadOf(Instant now) {
    return lastWrite().isAfter(now)
        || header.incarnations() - buckets.size() > now.toEpochMilli()
        || lastRevision > now.toEpochMilli() * 1000;
  }

  /** Returns the log index of the rewritten snapshot. */
  public long index() {
    return header.appliedIndex() + 1;
  }

  /** Returns the number of buckets. */
  public int buckets() {
    return buckets.size();
  }

  /** Returns the number of values and markers. */
  public long entries() {
    return entries;
  }

  /**
   * Returns the longest TTL of a lock client, or the rest of an earlier restore's delay if longer.
   */
  public Duration longestLease() {
    return Duration.ofNanos(Math.max(longestLeaseNanos, header.grantsFrom() - header.leaseNanos()));
  }

  /**
   * Returns a token whose parts are at least those of {@code floor} and of every token issued
   * before {@code now}. Incarnations follow the clock in milliseconds, and no bucket sustains one
   * write per microsecond.
   */
  public FencingToken base(Instant now, FencingToken floor) {
    return new FencingToken(
        Math.max(Math.max(header.incarnations(), floor.incarnation()), now.toEpochMilli()),
        Math.max(Math.max(lastRevision, floor.revision()), now.toEpochMilli() * 1000));
  }

  /**
   * Writes the new state.
   *
   * @param snapshot the scanned snapshot, from its start
   * @param base the result of {@link #base}; new incarnations and revisions are greater
   * @param lockDelay how long the new store runs before it grants locks
   */
  public void rewrite(
      InputStream snapshot, FencingToken base, Duration lockDelay, OutputStream sink)
      throws IOException {
    var reader = new SnapshotReader(snapshot);
    if (!reader.readHeader().equals(header)) {
      throw new DamagedException("the backup changed while it was being restored: try again");
    }
    var restored =
        new SnapshotHeader(
            index(),
            header.wallNanos(),
            header.leaseNanos(),
            base.incarnation() + buckets.size(),
            header.quota(),
            new LeaseTime(header.leaseNanos()).plusNanos(lockDelay.toNanos()).nanos(),
            MemberList.NONE);
    var writer = new SnapshotWriter(sink);
    writer.begin(
        restored, Math.max(restored.format(), SnapshotWriter.WITH_QUOTA_SOURCE), buckets.size());
    reader.stream(bucket -> writer.write(rewritten(bucket, base)));
    writer.end(restored);
  }

  private CapturedBucket rewritten(CapturedBucket bucket, FencingToken base) {
    Scanned scanned = Objects.requireNonNull(buckets.get(bucket.config().name()));
    var kept = without(bucket.entries(), scanned.ended());
    // A mirror continues after its last revision, and follows its origin's jump by itself.
    long revision =
        BucketMode.of(bucket.config()) == BucketMode.MIRROR
            ? bucket.lastRevision()
            : base.revision();
    // The trace floor stays, so that history remains usable. Watches notice the new incarnation.
    return new CapturedBucket(
        bucket.config(),
        incarnation(scanned, base),
        bucket.createdWallNanos(),
        revision,
        bucket.lastMessageId(),
        bucket.traceFloor(),
        positions(bucket, base),
        bucket.consumers(),
        kept,
        bucket.foreign(),
        bucket.clients());
  }

  /** Omits entries. A marker in their place would keep the revision that a renewal expects. */
  private static Collection<StoredEntry> without(Collection<StoredEntry> all, Set<Long> revisions) {
    return new AbstractCollection<>() {
      @Override
      public Iterator<StoredEntry> iterator() {
        return all.stream().filter(entry -> !revisions.contains(entry.revision())).iterator();
      }

      @Override
      public int size() {
        return all.size() - revisions.size();
      }
    };
  }

  private static long incarnation(Scanned bucket, FencingToken base) {
    return base.incarnation() + 1 + bucket.position();
  }

  /** Moves copy positions to the sources' new incarnations, so that nothing is copied twice. */
  private SortedMap<String, SourcePosition> positions(CapturedBucket bucket, FencingToken base) {
    var positions = new TreeMap<>(bucket.sourcePositions());
    for (BucketSource source : bucket.config().sources()) {
      SourcePosition position = positions.get(source.id());
      Scanned origin = buckets.get(source.bucket());
      if (position != null && origin != null && position.incarnation() == origin.incarnation()) {
        positions.put(
            source.id(), new SourcePosition(incarnation(origin, base), position.revision()));
      }
    }
    return positions;
  }
}
