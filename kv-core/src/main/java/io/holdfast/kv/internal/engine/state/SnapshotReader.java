package io.holdfast.kv.internal.engine.state;

import io.holdfast.kv.BucketConfig;
import io.holdfast.kv.BucketId;
import io.holdfast.kv.DamagedException;
import io.holdfast.kv.Entry;
import io.holdfast.kv.Headers;
import io.holdfast.kv.InvalidArgumentException;
import io.holdfast.kv.Ttl;
import io.holdfast.kv.internal.BinaryReader;
import io.holdfast.kv.internal.LockLayout;
import io.holdfast.kv.internal.engine.command.BucketConfigCodec;
import io.holdfast.kv.internal.engine.command.LeaseRefCodec;
import io.holdfast.kv.internal.engine.command.Outcome;
import io.holdfast.kv.internal.engine.command.OutcomeCodec;
import io.holdfast.kv.internal.engine.command.StoredConsumerCodec;
import io.holdfast.kv.internal.engine.log.MemberList;
import io.holdfast.kv.internal.engine.table.QuotaSource;
import io.holdfast.kv.internal.engine.table.SourcePosition;
import io.holdfast.kv.internal.engine.table.StateUsage;
import io.holdfast.kv.internal.engine.table.StoredConsumer;
import io.holdfast.kv.internal.engine.table.StoredEntry;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Reads current and older {@link SnapshotWriter} formats. Invalid input is rejected before any
 * state changes.
 */
final class SnapshotReader {
  private static final String WHAT = "state snapshot";

  private final InputStream source;
  private @Nullable StoredEntry like;
  private long version;
  private long appliedIndex;
  private long wallAtLeaseZero;
  private int buckets;
  private long previousRevision;
  private BinaryReader in = new BinaryReader(WHAT, ByteBuffer.allocate(0));

  SnapshotReader(InputStream source) {
    this.source = source;
  }

  /**
   * Receives a bucket and must iterate its entries, message IDs and clients once, in that order.
   */
  @FunctionalInterface
  interface BucketVisitor {
    void visit(CapturedBucket bucket) throws IOException;
  }

  CapturedState read() throws IOException {
    SnapshotHeader header = readHeader();
    var loaded = new ArrayList<CapturedBucket>();
    stream(bucket -> loaded.add(load(bucket)));
    return new CapturedState(header, loaded);
  }

  private static CapturedBucket load(CapturedBucket bucket) {
    return new CapturedBucket(
        bucket.config(),
        bucket.incarnation(),
        bucket.createdWallNanos(),
        bucket.lastRevision(),
        bucket.lastMessageId(),
        bucket.traceFloor(),
        bucket.sourcePositions(),
        bucket.consumers(),
        load(bucket.entries()),
        load(bucket.foreign()),
        load(bucket.clients()));
  }

  /** Does not allocate by the declared size, which may be corrupt. */
  private static <T> List<T> load(Iterable<T> items) {
    var loaded = new ArrayList<T>();
    items.forEach(loaded::add);
    return loaded;
  }

  SnapshotHeader readHeader() throws IOException {
    nextBlock();
    int mark = in.fixed32();
    if (mark != SnapshotWriter.MARK) {
      throw in.unknown("mark", Integer.BYTES, mark, String.valueOf(SnapshotWriter.MARK));
    }
    version = in.varint();
    if (version < 1 || version > SnapshotWriter.VERSION) {
      throw in.unknown("version", 1, version, "1 to " + SnapshotWriter.VERSION);
    }
    appliedIndex = in.unsigned();
    long wallNanos = in.fixed64();
    long leaseNanos = in.fixed64();
    wallAtLeaseZero = wallNanos - leaseNanos;
    long incarnations = in.unsigned();
    long quota = version == 1 ? StateUsage.NO_QUOTA : in.fixed64();
    MemberList members =
        version < SnapshotWriter.WITH_MEMBERS
            ? MemberList.NONE
            : new MemberList(in.unsigned(), in.string());
    boolean extended = version > SnapshotWriter.WITH_MEMBERS;
    QuotaSource quotaSource = extended ? SnapshotEnums.QUOTA_SOURCES.read(in) : QuotaSource.LEGACY;
    long reserveFrom = extended ? in.unsigned() : 0;
    long storeDelay = extended ? in.fixed64() : 0;
    boolean reserveUpgraded = version > SnapshotWriter.WITH_QUOTA_SOURCE;
    var bucketDelays = new TreeMap<String, Long>();
    if (version >= SnapshotWriter.WITH_BUCKET_DELAYS) {
      reserveUpgraded = in.unsigned() != 0;
      for (int left = in.unsignedInt(); left > 0; left--) {
        bucketDelays.put(in.string(), in.fixed64());
      }
    }
    var setting = new Quota.Setting(quota, quotaSource, reserveFrom, reserveUpgraded);
    var delays = new LockDelays(storeDelay, bucketDelays);
    buckets = in.unsignedInt();
    return new SnapshotHeader(
        appliedIndex, wallNanos, leaseNanos, incarnations, setting, delays, members);
  }

  /** Reads everything after the header, without retaining it. */
  void stream(BucketVisitor visitor) throws IOException {
    try {
      for (int i = 0; i < buckets; i++) {
        nextBlock();
        visitor.visit(readBucket());
      }
    } catch (InvalidArgumentException e) {
      throw in.nonsense(e);
    } catch (UncheckedIOException e) {
      throw e.getCause();
    }
    nextBlock();
    long repeated = in.unsigned();
    in.end();
    if (repeated != appliedIndex) {
      throw new DamagedException(
          WHAT
              + " begins with index "
              + appliedIndex
              + " and ends with "
              + repeated
              + "; use another snapshot");
    }
  }

  private CapturedBucket readBucket() {
    BucketConfig config = BucketConfigCodec.read(in);
    long incarnation = in.unsigned();
    long createdWallNanos = in.fixed64();
    long lastRevision = in.unsigned();
    String lastMessageId = in.string();
    long traceFloor = in.unsigned();
    var sourcePositions = new TreeMap<String, SourcePosition>();
    if (version >= 3) {
      for (int left = in.unsignedInt(); left > 0; left--) {
        sourcePositions.put(in.string(), new SourcePosition(in.unsigned(), in.unsigned()));
      }
    }
    var consumers = new TreeMap<String, StoredConsumer>();
    if (version > SnapshotWriter.WITH_MEMBERS) {
      for (int left = in.unsignedInt(); left > 0; left--) {
        consumers.put(in.string(), StoredConsumerCodec.read(in));
      }
    }
    int entries = in.unsignedInt();
    int foreign = in.unsignedInt();
    int clients = in.unsignedInt();
    var id = new BucketId(config.name(), incarnation);
    previousRevision = 0;
    return new CapturedBucket(
        config,
        incarnation,
        createdWallNanos,
        lastRevision,
        lastMessageId,
        traceFloor,
        sourcePositions,
        consumers,
        readItems(entries, () -> checkOrder(readEntry(id), lastRevision)),
        readItems(foreign, this::readAccepted),
        readItems(clients, this::readClient));
  }

  private <T> List<T> readItems(int count, Supplier<T> item) {
    return new StreamedItems<>(
        count,
        () -> {
          try {
            if (in.remaining() == 0) {
              nextBlock();
            }
          } catch (IOException e) {
            throw new UncheckedIOException(e);
          }
          return item.get();
        });
  }

  private StoredEntry readEntry(BucketId id) {
    String key = in.string();
    var kind = SnapshotEnums.KINDS.read(in);
    var reason = SnapshotEnums.REASONS.read(in);
    var value = in.bytes();
    var headers = Headers.ofBlock(in.bytes());
    long revision = in.unsigned();
    long createdNanos = in.fixed64();
    var ttl = new Ttl(in.fixed64());
    var owner = LeaseRefCodec.readOwner(in);
    var entry =
        new Entry(id, key, kind, reason, value, headers, revision, createdNanos, ttl, owner);
    long leaseNanos = in.fixed64();
    if (ttl.isFinite() && LockLayout.isLease(headers)) {
      // A snapshot has only the lease time of a keep-alive.
      entry = entry.renewedAt(wallAtLeaseZero + leaseNanos);
    }
    var stored = new StoredEntry(entry, like, leaseNanos, in.unsigned());
    like = stored;
    return stored;
  }

  private DeduplicationTable.Accepted readAccepted() {
    String id = in.string();
    long leaseNanos = in.fixed64();
    if (OutcomeCodec.read(in) instanceof Outcome.Written written) {
      return new DeduplicationTable.Accepted(id, leaseNanos, written);
    }
    throw new InvalidArgumentException(
        "the stored outcome of message id '" + id + "' is not a successful write");
  }

  private ClientOutcomes.Captured readClient() {
    return new ClientOutcomes.Captured(
        in.string(), in.unsigned(), in.unsigned(), in.fixed64(), in.list(this::readAnswer));
  }

  private ClientOutcomes.Answer readAnswer() {
    return new ClientOutcomes.Answer(
        in.unsigned(), in.fixed64(), in.fixed64(), OutcomeCodec.read(in));
  }

  private StoredEntry checkOrder(StoredEntry next, long lastRevision) {
    long before = previousRevision;
    if (next.revision() <= before || next.revision() > lastRevision) {
      throw new InvalidArgumentException(
          "revision "
              + next.revision()
              + " of key '"
              + next.key()
              + "' is out of order: it follows "
              + before
              + ", and the bucket's last revision is "
              + lastRevision);
    }
    previousRevision = next.revision();
    return next;
  }

  private void nextBlock() throws IOException {
    if (in.remaining() > 0) {
      in.end();
    }
    byte[] head = source.readNBytes(Integer.BYTES);
    int length = head.length < Integer.BYTES ? -1 : ByteBuffer.wrap(head).getInt();
    if (length < 0) {
      throw new DamagedException(
          WHAT + " is truncated before a block length; use another snapshot");
    }
    byte[] block = source.readNBytes(length);
    if (block.length < length) {
      throw new DamagedException(
          WHAT
              + " is truncated: a block of "
              + length
              + " bytes has only "
              + block.length
              + "; use another snapshot");
    }
    in = new BinaryReader(WHAT, ByteBuffer.wrap(block));
  }
}
