package io.holdfast.kv.internal.engine.state;

import io.holdfast.kv.BucketConfig;
import io.holdfast.kv.BucketId;
import io.holdfast.kv.Entry;
import io.holdfast.kv.LeaseRef;
import io.holdfast.kv.MarkerReason;
import io.holdfast.kv.Operation;
import io.holdfast.kv.Operation.Rollup;
import io.holdfast.kv.Republish;
import io.holdfast.kv.Ttl;
import io.holdfast.kv.internal.BucketMode;
import io.holdfast.kv.internal.MessageId;
import io.holdfast.kv.internal.engine.command.Command;
import io.holdfast.kv.internal.engine.command.Outcome;
import io.holdfast.kv.internal.engine.command.WallTime;
import io.holdfast.kv.internal.engine.table.EntryTable;
import io.holdfast.kv.internal.engine.table.KeyTrace;
import io.holdfast.kv.internal.engine.table.Republication;
import io.holdfast.kv.internal.engine.table.Republishing;
import io.holdfast.kv.internal.engine.table.StoredEntry;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The entries of one bucket and the indexes used by the apply thread. Methods keep them consistent;
 * {@link WriteProcessor} validates writes first.
 */
final class BucketState {
  /** The default TTL of a lease-ended marker, long enough for watchers to observe it. */
  private static final Ttl LEASE_MARKER_TTL = new Ttl(TimeUnit.SECONDS.toNanos(60));

  final BucketId id;
  final EntryTable table;
  final Ownership ownership;
  final KeyIndex order;
  final DeduplicationTable ids = new DeduplicationTable();
  final Expiry expiry;
  final WriteProcessor writes;
  final Quota.Share share;
  final SourcePositions sources;
  final StoredConsumers consumers;

  private final Republishing republishing;
  private final WallTime created;
  private BucketConfig config;
  private long lastRevision;
  private String lastMessageId = "";

  /** The last entry written, with which the next one can share attributes. */
  private @Nullable StoredEntry like;

  /** Creates an empty bucket. */
  BucketState(
      BucketId id, BucketConfig config, WallTime created, Quota quota, Republishing republishing) {
    this(config, created, new EntryTable(id, config, created.instant()), quota, republishing);
    count();
  }

  @SuppressWarnings("this-escape") // The components only store the reference during construction.
  private BucketState(
      BucketConfig config,
      WallTime created,
      EntryTable table,
      Quota quota,
      Republishing republishing) {
    this.id = table.id();
    this.republishing = republishing;
    this.config = config;
    this.created = created;
    this.table = table;
    this.ownership = new Ownership(table);
    this.order = new KeyIndex(table);
    this.expiry = new Expiry(this);
    this.writes = new WriteProcessor(this, new WriteCheck(this, new CapacityCheck(this, quota)));
    this.share = quota.share();
    this.sources = new SourcePositions(this);
    this.consumers = new StoredConsumers(table, quota);
    share.configured(config);
  }

  /**
   * Restores a bucket from a snapshot, reusing the {@code known} table if its incarnation matches.
   */
  static BucketState restore(
      CapturedBucket captured, @Nullable EntryTable known, Quota quota, Republishing republishing) {
    BucketConfig config = captured.config();
    var id = new BucketId(config.name(), captured.incarnation());
    var created = new WallTime(captured.createdWallNanos());
    EntryTable table =
        known != null && known.id().equals(id)
            ? known
            : new EntryTable(id, config, created.instant());
    table.restore(captured.entries(), config, captured.lastRevision(), captured.traceFloor());
    var bucket = new BucketState(config, created, table, quota, republishing);
    bucket.lastRevision = captured.lastRevision();
    bucket.lastMessageId = captured.lastMessageId();
    bucket.ids.restore(captured.foreign(), captured.clients());
    bucket.consumers.restore(captured.consumers());
    bucket.sources.restore(captured.sourcePositions());
    for (StoredEntry stored : captured.entries()) {
      bucket.expiry.written(stored);
      bucket.ownership.restored(stored);
    }
    bucket.count();
    return bucket;
  }

  CapturedBucket capture() {
    return new CapturedBucket(
        config,
        id.incarnation(),
        created.epochNanos(),
        lastRevision,
        lastMessageId,
        table.traceFloor(),
        sources.capture(),
        consumers.capture(),
        table.capture(),
        ids.captureForeign(),
        ids.captureClients());
  }

  BucketConfig config() {
    return config;
  }

  BucketMode mode() {
    return BucketMode.of(config);
  }

  long lastRevision() {
    return lastRevision;
  }

  /** Returns the NATS message ID of the newest entry, or an empty string. */
  String lastMessageId() {
    return lastMessageId;
  }

  /** Returns the newest value or marker of {@code key}, or null. */
  @Nullable StoredEntry newest(String key) {
    return table.newest(key);
  }

  /** Applies a validated write. */
  Outcome.Written perform(Command.Write write, ApplyTime now) {
    long first = lastRevision + 1;
    String messageId = write.id() instanceof MessageId.Foreign foreign ? foreign.id() : "";
    List<Operation> operations = write.operations();
    for (int i = 0; i < operations.size(); i++) {
      perform(operations.get(i), messageId, now);
    }
    finishCommand(now);
    return new Outcome.Written(id.incarnation(), first, operations.size(), false);
  }

  private void perform(Operation operation, String messageId, ApplyTime now) {
    lastMessageId = messageId;
    StoredEntry stored = store(NewEntry.of(operation), now);
    if (operation instanceof Operation.Put put && put.rollup() == Rollup.BUCKET) {
      removeBelow(stored.revision());
    }
  }

  /**
   * Applies a validated import. Each entry is written as if in the past, so that its TTL keeps
   * running.
   */
  Outcome.Written importEntries(Command.Import entries, ApplyTime now) {
    for (Command.Import.Item item : entries.items()) {
      // Searches by time and the bucket TTL rely on times that do not decrease.
      StoredEntry previous = table.stored(lastRevision);
      long created =
          Math.min(
              now.wallNanos(),
              Math.max(
                  item.createdEpochNanos(), previous == null ? 0 : previous.createdEpochNanos()));
      lastRevision = item.revision() - 1;
      perform(
          item.operation(),
          "",
          new ApplyTime(created, now.leaseNanos() - (now.wallNanos() - created), now.delays()));
    }
    lastRevision = entries.upTo();
    finishCommand(now);
    return new Outcome.Written(id.incarnation(), entries.upTo(), 1, false);
  }

  /** Writes the marker of a key that expired. */
  void markExpired(String key, ApplyTime now) {
    lastMessageId = "";
    var ttl = new Ttl(config.limitMarkerTtl().toNanos());
    store(NewEntry.marker(key, MarkerReason.EXPIRED, ttl), now);
  }

  /** Removes an entry without a marker and updates the indexes and lease ownership. */
  void remove(StoredEntry stored) {
    String key = stored.key();
    KeyTrace trace = table.trace(key);
    if (trace == null) {
      throw new IllegalStateException(
          "revision "
              + stored.revision()
              + " of bucket '"
              + id.name()
              + "' is missing from the key index");
    }
    boolean newest = trace.newest().revision() == stored.revision();
    KeyTrace left = table.remove(trace, stored, lastRevision);
    if (stored.ttl().isFinite()) {
      expiry.recordRemoval();
    }
    if (newest && stored.isLive()) {
      ownership.ended(stored);
    }
    if (left == null) {
      order.changed(key);
    } else if (newest) {
      surface(left);
      order.changed(key);
    }
  }

  /** Recursively purges the keys owned by ended leases and returns their number. */
  int cascade(ApplyTime now) {
    int keys = 0;
    Duration marker = config.limitMarkerTtl();
    Ttl ttl = marker.isZero() ? LEASE_MARKER_TTL : new Ttl(marker.toNanos());
    for (LeaseRef lease = ownership.nextEnded(); lease != null; lease = ownership.nextEnded()) {
      for (String key : ownership.take(lease)) {
        lastMessageId = "";
        store(NewEntry.marker(key, MarkerReason.LEASE_ENDED, ttl), now);
        keys++;
      }
    }
    return keys;
  }

  /**
   * Finishes a command: purges keys of ended leases, evicts entries over the size limit and
   * publishes the result.
   */
  void finishCommand(ApplyTime now) {
    cascade(now);
    if (config.maxBytes() >= 0 && !config.flags().discardNew()) {
      while (table.bytes() > config.maxBytes() && table.entries() > 1) {
        StoredEntry oldest = table.nextStored(1);
        if (oldest == null) {
          break;
        }
        remove(oldest);
        cascade(now);
      }
    }
    count();
    table.publish(config, lastRevision);
  }

  /** Updates this bucket's quota usage. */
  void count() {
    share.count(
        table, ids.bytes() + consumers.bytes(), CapacityCheck.shortLivedBytes(config, table, ids));
  }

  /** Applies a validated configuration. */
  void reconfigure(BucketConfig newConfig, ApplyTime now) {
    int before = config.history();
    config = newConfig;
    share.configured(newConfig);
    sources.reconfigure(newConfig);
    expiry.reconfigured();
    if (newConfig.history() < before) {
      var surplus = new ArrayList<StoredEntry>();
      table.forEachTrace(trace ->
          surplus.addAll(trace.all().subList(0, Math.max(0, trace.count() - newConfig.history()))));
      surplus.forEach(this::remove);
    }
    finishCommand(now);
  }

  private StoredEntry store(NewEntry next, ApplyTime now) {
    KeyTrace trace = table.trace(next.key());
    StoredEntry before = trace == null ? null : trace.newest();
    boolean wasLive = before != null && before.isLive();
    long revision = ++lastRevision;
    // Share one key string among all its entries and indexes.
    String key = before == null ? next.key() : before.key();
    Entry entry =
        new Entry(
            id,
            key,
            next.kind(),
            next.reason(),
            next.value(),
            next.headers(),
            revision,
            now.wallNanos(),
            effective(next.ttl()),
            next.owner());
    long birth = next.kind().isMarker() ? 0 : wasLive && before != null ? before.birth() : revision;
    StoredEntry stored = new StoredEntry(entry, like, now.leaseNanos(), birth);
    like = stored;
    if (trace == null) {
      table.insert(stored);
    } else {
      int keep = next.replacesHistory() ? 1 : config.history();
      int surplus = Math.max(0, trace.count() + 1 - keep);
      recordRemoval(trace, surplus);
      table.append(trace, stored, surplus);
    }
    order.changed(key);
    ownership.written(before, stored);
    expiry.written(stored);
    Republish republish = config.republish();
    if (republish != null) {
      long previous = before == null ? 0 : before.revision();
      republishing.note(new Republication(republish, stored, previous));
    }
    return stored;
  }

  private void recordRemoval(KeyTrace trace, int surplus) {
    if (surplus == 1) {
      if (trace.oldest().ttl().isFinite()) {
        expiry.recordRemoval();
      }
    } else if (surplus > 1) {
      for (StoredEntry displaced : trace.all().subList(0, surplus)) {
        if (displaced.ttl().isFinite()) {
          expiry.recordRemoval();
        }
      }
    }
  }

  /**
   * Handles an older value becoming the newest again. The key is live, but its lease stays ended.
   */
  private void surface(KeyTrace trace) {
    StoredEntry again = trace.newest();
    if (again.isLive()) {
      if (again.birth() != 0) {
        table.replaceNewest(trace, new StoredEntry(again, again, again.leaseNanos(), 0));
      }
      ownership.surfaced(again);
    }
  }

  private void removeBelow(long revision) {
    for (StoredEntry oldest = table.nextStored(1);
        oldest != null && oldest.revision() < revision;
        oldest = table.nextStored(oldest.revision() + 1)) {
      remove(oldest);
    }
  }

  /** Raises a TTL to the limit marker TTL if the bucket keeps history (NATS ADR-43). */
  Ttl effective(Ttl asked) {
    long marker = config.limitMarkerTtl().toNanos();
    return asked.isFinite() && config.history() != 1 && asked.nanos() < marker
        ? new Ttl(marker)
        : asked;
  }
}
