package io.holdfast.kv.internal.engine.state;

import io.holdfast.kv.BucketSource;
import io.holdfast.kv.DamagedException;
import io.holdfast.kv.FencingToken;
import io.holdfast.kv.LeaseRef;
import io.holdfast.kv.internal.BucketMode;
import io.holdfast.kv.internal.LockLayout;
import io.holdfast.kv.internal.LockLayout.Purpose;
import io.holdfast.kv.internal.engine.command.LeaseTime;
import io.holdfast.kv.internal.engine.command.WallTime;
import io.holdfast.kv.internal.engine.log.MemberList;
import io.holdfast.kv.internal.engine.table.SourcePosition;
import io.holdfast.kv.internal.engine.table.StoredEntry;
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
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BinaryOperator;

/**
 * Rewrites a snapshot as the first state of a new store (guarantee G46). The old store may have run
 * on after the snapshot, so incarnations and revisions jump ahead, and the leases that clients
 * renew end. The snapshot is streamed twice; only leases and the keys they own are held in memory.
 */
public final class SnapshotRestore {
  private final SnapshotHeader header;
  private final Map<String, Scanned> buckets = new HashMap<>();
  private long entries;
  private long lastRevision;
  private long longestSessionNanos;
  private final SortedMap<String, Duration> longestByBucket = new TreeMap<>();

  /**
   * What the first pass found in a bucket.
   *
   * @param ended the revisions of the leases that end, and of the keys they own
   */
  private record Scanned(int position, long incarnation, Set<Long> ended) {}

  /** An entry, and its identity as the owner of other keys. */
  private record Leased(long revision, LeaseRef reference, boolean isHoldOrTicket) {
    Leased(StoredEntry entry) {
      this(
          entry.revision(),
          new LeaseRef(entry.key(), entry.birth()),
          LockLayout.isHoldOrTicket(entry.headers()));
    }
  }

  /** A lease that a client renews, with the purpose that it records. */
  private record Renewed(Leased entry, long ttlNanos, Optional<Purpose> purpose) {}

  /** Scans a snapshot. */
  public SnapshotRestore(InputStream snapshot) throws IOException {
    var reader = new SnapshotReader(snapshot);
    this.header = reader.readHeader();
    longestSessionNanos = Math.max(0, header.delays().store() - header.leaseNanos());
    header
        .delays()
        .buckets()
        .forEach(
            (name, end) -> longestByBucket.put(name, Duration.ofNanos(end - header.leaseNanos())));
    reader.stream(this::scan);
  }

  private void scan(CapturedBucket bucket) {
    var leases = new ArrayList<Renewed>();
    var owned = new HashMap<LeaseRef, List<Leased>>();
    for (StoredEntry entry : bucket.entries()) {
      entries++;
      if (entry.birth() == 0) {
        continue;
      }
      if (entry.ttl().isFinite() && LockLayout.isLease(entry.headers())) {
        leases.add(
            new Renewed(new Leased(entry), entry.ttl().nanos(), Purpose.in(entry.headers())));
      }
      entry
          .owner()
          .ifPresent(owner ->
              owned.computeIfAbsent(owner, first -> new ArrayList<>()).add(new Leased(entry)));
    }
    // The reader is sequential, so these must be consumed too.
    bucket.foreign().forEach(skipped -> {});
    bucket.clients().forEach(skipped -> {});
    var ending = new ArrayDeque<Leased>();
    for (Renewed lease : leases) {
      ending.add(lease.entry());
      addDelay(
          bucket.config().name(), lease, owned.getOrDefault(lease.entry().reference(), List.of()));
    }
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

  /**
   * A lease can own keys only in its bucket. A lock client's TTL counts everywhere, because its
   * application may have opened other buckets with the same options since the snapshot.
   */
  private void addDelay(String bucket, Renewed lease, List<Leased> keys) {
    Purpose purpose = lease.purpose().orElseGet(() -> unrecordedPurpose(bucket, keys));
    if (purpose == Purpose.LEASE) {
      longestByBucket.merge(
          bucket, Duration.ofNanos(lease.ttlNanos()), BinaryOperator.maxBy(Duration::compareTo));
    } else if (purpose != Purpose.MEMBER) {
      longestSessionNanos = Math.max(longestSessionNanos, lease.ttlNanos());
    }
  }

  /** Classifies a session, or a lease of an older client. Both results cover its own bucket. */
  private static Purpose unrecordedPurpose(String bucket, List<Leased> keys) {
    boolean granted =
        keys.isEmpty()
            ? bucket.equals(LockLayout.LEASES_BUCKET)
            : keys.stream().noneMatch(Leased::isHoldOrTicket);
    return granted ? Purpose.LEASE : Purpose.LOCK;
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

  /** Returns the one delay that covers {@link #longestSession} and all {@link #bucketDelays}. */
  public Duration longestLease() {
    return longestByBucket.values().stream()
        .reduce(longestSession(), BinaryOperator.maxBy(Duration::compareTo));
  }

  /**
   * Returns the longest TTL of a lock client, or the rest of an earlier restore's delay if longer.
   */
  public Duration longestSession() {
    return Duration.ofNanos(longestSessionNanos);
  }

  /** Returns the delays of the buckets whose granted leases need more than {@code lockDelay}. */
  public SortedMap<String, Duration> bucketDelays(Duration lockDelay) {
    var longer = new TreeMap<>(longestByBucket);
    longer.values().removeIf(delay -> delay.compareTo(lockDelay) <= 0);
    return longer;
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

  /** Writes the new state, with the same delay in all buckets. */
  public void rewrite(
      InputStream snapshot, FencingToken base, Duration lockDelay, OutputStream sink)
      throws IOException {
    rewrite(snapshot, base, lockDelay, Map.of(), sink);
  }

  /**
   * Writes the new state.
   *
   * @param snapshot the scanned snapshot, from its start
   * @param base the result of {@link #base}; new incarnations and revisions are greater
   * @param lockDelay how long the new store runs before it grants locks
   * @param bucketDelays the longer delays of single buckets
   */
  public void rewrite(
      InputStream snapshot,
      FencingToken base,
      Duration lockDelay,
      Map<String, Duration> bucketDelays,
      OutputStream sink)
      throws IOException {
    var reader = new SnapshotReader(snapshot);
    if (!reader.readHeader().equals(header)) {
      throw new DamagedException("the backup changed while it was being restored: try again");
    }
    var ends = new TreeMap<String, Long>();
    bucketDelays.forEach((bucket, delay) -> ends.put(bucket, endOf(delay)));
    var restored =
        new SnapshotHeader(
            index(),
            header.wallNanos(),
            header.leaseNanos(),
            base.incarnation() + buckets.size(),
            header.quota(),
            new LockDelays(endOf(lockDelay), ends),
            MemberList.NONE);
    var writer = new SnapshotWriter(sink);
    writer.begin(
        restored, Math.max(restored.format(), SnapshotWriter.WITH_QUOTA_SOURCE), buckets.size());
    reader.stream(bucket -> writer.write(rewritten(bucket, base)));
    writer.end(restored);
  }

  private long endOf(Duration delay) {
    return new LeaseTime(header.leaseNanos()).plusNanos(delay.toNanos()).nanos();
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
