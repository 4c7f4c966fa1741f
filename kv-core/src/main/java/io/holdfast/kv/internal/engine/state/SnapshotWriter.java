package io.holdfast.kv.internal.engine.state;

import io.holdfast.kv.internal.BinaryWriter;
import io.holdfast.kv.internal.engine.command.BucketConfigCodec;
import io.holdfast.kv.internal.engine.command.Command;
import io.holdfast.kv.internal.engine.command.LeaseRefCodec;
import io.holdfast.kv.internal.engine.command.OutcomeCodec;
import io.holdfast.kv.internal.engine.command.StoredConsumerCodec;
import io.holdfast.kv.internal.engine.table.StoredEntry;
import java.io.IOException;
import java.io.OutputStream;

/**
 * Serializes a snapshot as blocks, each a 4-byte length followed by data in the command encoding.
 * The first block holds the magic number, version, times, quota, members and bucket count. Each
 * bucket has a header block with item counts, followed by blocks of one or more items. The last
 * block repeats the log index.
 *
 * <p>Any format change requires a new {@link #VERSION} and support in {@link SnapshotReader}.
 */
final class SnapshotWriter {
  /** The magic number, "HFKV" in ASCII. */
  static final int MARK = 0x48464B56;

  /**
   * Version 2 added the quota, version 3 source positions, version 4 the member list, and version 5
   * the quota's source and reserve and the lock delay after a restore. Version 6 has the layout of
   * version 5 and records that {@link Command.UpgradeReserve} was applied. Version 7 records that
   * in a flag, and adds the lock delays of single buckets.
   */
  static final int VERSION = 7;

  /** Used only while a bucket has its own lock delay, which an older release would not enforce. */
  static final int WITH_BUCKET_DELAYS = 7;

  /** The first version with the quota's source and with consumers. */
  static final int WITH_QUOTA_SOURCE = 5;

  /** The first version with a member list. */
  static final int WITH_MEMBERS = 4;

  /** Used if there are no source positions or members, so that older releases can read it. */
  private static final int WITHOUT_POSITIONS = 2;

  /** Used if there are source positions but no members, so that older releases can read it. */
  private static final int WITHOUT_MEMBERS = 3;

  private static final int BLOCK_BYTES = 64 * 1024;

  private final OutputStream sink;
  private int version;
  private final BinaryWriter out = new BinaryWriter(BLOCK_BYTES + 4096);

  SnapshotWriter(OutputStream sink) {
    this.sink = sink;
  }

  void write(CapturedState state) throws IOException {
    begin(state.header(), oldestVersionFor(state), state.buckets().size());
    for (CapturedBucket bucket : state.buckets()) {
      write(bucket);
    }
    end(state.header());
  }

  private static int oldestVersionFor(CapturedState state) {
    if (state.form() > WITH_MEMBERS) {
      return state.form();
    }
    if (state.header().members().version() > 0) {
      return WITH_MEMBERS;
    }
    boolean positions = state.buckets().stream().anyMatch(one -> !one.sourcePositions().isEmpty());
    return positions ? WITHOUT_MEMBERS : WITHOUT_POSITIONS;
  }

  void begin(SnapshotHeader header, int format, int buckets) throws IOException {
    version = format;
    out.fixed32(MARK);
    out.varint(version);
    out.varint(header.appliedIndex());
    out.fixed64(header.wallNanos());
    out.fixed64(header.leaseNanos());
    out.varint(header.incarnations());
    out.fixed64(header.quota().limit());
    if (version >= WITH_MEMBERS) {
      out.varint(header.members().version());
      out.string(header.members().text());
    }
    if (version > WITH_MEMBERS) {
      SnapshotEnums.QUOTA_SOURCES.write(out, header.quota().source());
      out.varint(header.quota().reserveFrom());
      out.fixed64(header.delays().store());
    }
    if (version >= WITH_BUCKET_DELAYS) {
      out.varint(header.quota().reserveUpgraded() ? 1 : 0);
      out.list(
          header.delays().buckets().entrySet(),
          each -> {
            out.string(each.getKey());
            out.fixed64(each.getValue());
          });
    }
    out.varint(buckets);
    endBlock();
  }

  void end(SnapshotHeader header) throws IOException {
    out.varint(header.appliedIndex());
    endBlock();
    sink.flush();
  }

  void write(CapturedBucket bucket) throws IOException {
    BucketConfigCodec.write(out, bucket.config());
    out.varint(bucket.incarnation());
    out.fixed64(bucket.createdWallNanos());
    out.varint(bucket.lastRevision());
    out.string(bucket.lastMessageId());
    out.varint(bucket.traceFloor());
    if (version > WITHOUT_POSITIONS) {
      out.varint(bucket.sourcePositions().size());
      bucket
          .sourcePositions()
          .forEach((source, position) -> {
            out.string(source);
            out.varint(position.incarnation());
            out.varint(position.revision());
          });
    }
    if (version > WITH_MEMBERS) {
      out.list(
          bucket.consumers().entrySet(),
          each -> {
            out.string(each.getKey());
            StoredConsumerCodec.write(out, each.getValue());
          });
    }
    out.varint(bucket.entries().size());
    out.varint(bucket.foreign().size());
    out.varint(bucket.clients().size());
    endBlock();
    for (StoredEntry stored : bucket.entries()) {
      write(stored);
      endFullBlock();
    }
    for (DeduplicationTable.Accepted accepted : bucket.foreign()) {
      out.string(accepted.id());
      out.fixed64(accepted.leaseNanos());
      OutcomeCodec.write(out, accepted.outcome());
      endFullBlock();
    }
    for (ClientOutcomes.Captured client : bucket.clients()) {
      write(client);
      endFullBlock();
    }
    if (out.size() > 0) {
      endBlock();
    }
  }

  private void write(StoredEntry stored) {
    out.string(stored.key());
    SnapshotEnums.KINDS.write(out, stored.kind());
    SnapshotEnums.REASONS.write(out, stored.reason());
    out.bytes(stored.value());
    out.bytes(stored.headers().block());
    out.varint(stored.revision());
    out.fixed64(stored.createdEpochNanos());
    out.fixed64(stored.ttl().nanos());
    LeaseRefCodec.writeOwner(out, stored.owner().orElse(null));
    out.fixed64(stored.leaseNanos());
    out.varint(stored.birth());
  }

  private void write(ClientOutcomes.Captured client) {
    out.string(client.client());
    out.varint(client.greatestSequence());
    out.varint(client.evictedBelow());
    out.fixed64(client.lastLeaseNanos());
    out.list(
        client.answers(),
        answer -> {
          out.varint(answer.sequence());
          out.fixed64(answer.contentHash());
          out.fixed64(answer.leaseNanos());
          OutcomeCodec.write(out, answer.outcome());
        });
  }

  private void endFullBlock() throws IOException {
    if (out.size() >= BLOCK_BYTES) {
      endBlock();
    }
  }

  private void endBlock() throws IOException {
    int size = out.size();
    sink.write(size >>> 24);
    sink.write(size >>> 16);
    sink.write(size >>> 8);
    sink.write(size);
    out.writeTo(sink);
    out.clear();
  }
}
