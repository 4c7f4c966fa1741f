package io.holdfast.kv.internal.engine.command;

import io.holdfast.kv.DamagedException;
import io.holdfast.kv.InvalidArgumentException;
import io.holdfast.kv.Ttl;
import io.holdfast.kv.internal.BinaryReader;
import io.holdfast.kv.internal.BinaryWriter;
import io.holdfast.kv.internal.LeaseKeeper;
import java.nio.ByteBuffer;
import java.util.List;

/**
 * Encodes commands and command batches (ADR 002). Every batch round-trips exactly. Malformed or
 * truncated input and unknown versions are rejected, never skipped.
 */
public final class CommandCodec {
  /** The newest format version, used for batches with an {@link Origin}. */
  public static final int VERSION = 2;

  /** The format version for batches without an origin, which is otherwise identical. */
  private static final int WITHOUT_ORIGIN = 1;

  private static final int TYPICAL_COMMAND_BYTES = 128;

  private static final ByteTable<Command.SetConsumer.Action> ACTIONS =
      new ByteTable<>("consumer action", List.of(Command.SetConsumer.Action.values()));

  private CommandCodec() {}

  /** Encodes {@code batch} into a new array. */
  public static byte[] encode(CommandBatch batch) {
    var out = new BinaryWriter(32 + TYPICAL_COMMAND_BYTES * batch.commands().size());
    Origin origin = batch.origin();
    out.u8(origin == null ? WITHOUT_ORIGIN : VERSION);
    if (origin != null) {
      out.fixed64(origin.run());
      out.varint(origin.number());
    }
    out.fixed64(batch.wall().epochNanos());
    out.fixed64(batch.lease().nanos());
    out.list(batch.commands(), command -> write(out, command));
    return out.toArray();
  }

  /**
   * Decodes the remaining bytes of {@code source} without moving its position or retaining the
   * buffer.
   *
   * @throws DamagedException if the bytes are not exactly one valid batch
   */
  public static CommandBatch decode(ByteBuffer source) {
    var in = new BinaryReader("command batch", source);
    try {
      int version = in.u8();
      if (version != VERSION && version != WITHOUT_ORIGIN) {
        throw in.unknown("version", 1, version, WITHOUT_ORIGIN + " and " + VERSION);
      }
      Origin origin = version == VERSION ? new Origin(in.fixed64(), in.varint()) : null;
      var batch =
          new CommandBatch(
              new WallTime(in.fixed64()),
              new LeaseTime(in.fixed64()),
              in.list(() -> read(in)),
              origin);
      in.end();
      return batch;
    } catch (InvalidArgumentException e) {
      throw in.nonsense(e);
    }
  }

  /** Writes one command. */
  public static void write(BinaryWriter out, Command command) {
    switch (command) {
      case Command.CreateBucket create -> {
        out.u8(1);
        BucketConfigCodec.write(out, create.config());
      }
      case Command.UpdateBucket update -> {
        out.u8(2);
        BucketConfigCodec.write(out, update.config());
      }
      case Command.DeleteBucket delete -> {
        out.u8(3);
        out.string(delete.bucket());
      }
      case Command.Write write when !write.author().isEmpty() -> {
        out.u8(19);
        writeWrite(out, write);
        out.string(write.author());
      }
      case Command.Write write -> {
        out.u8(4);
        writeWrite(out, write);
      }
      case Command.RemoveRevision remove -> {
        out.u8(5);
        out.string(remove.bucket());
        out.varint(remove.revision());
      }
      case Command.PurgeEntries purge -> {
        out.u8(6);
        writePurge(out, purge);
      }
      case Command.AdvanceTime advance -> {
        out.u8(7);
        out.varint(advance.term());
      }
      case Command.SetQuota set -> {
        out.u8(8);
        out.fixed64(set.bytes());
      }
      case Command.Expire expire -> {
        out.u8(9);
        out.varint(expire.term());
        out.varint(expire.most());
      }
      case Command.Copy copy -> {
        out.u8(10);
        out.string(copy.bucket());
        out.string(copy.source());
        out.varint(copy.incarnation());
        out.varint(copy.after());
        out.varint(copy.upTo());
        out.list(copy.operations(), operation -> OperationCodec.write(out, operation));
      }
      case Command.SetMembers set -> {
        out.u8(11);
        out.varint(set.expected());
        out.string(set.list());
      }
      case Command.DefaultQuota set -> {
        out.u8(12);
        out.fixed64(set.bytes());
        out.bool(set.reset());
      }
      case Command.SetConsumer set -> {
        out.u8(13);
        out.string(set.bucket());
        out.string(set.name());
        ACTIONS.write(out, set.action());
        StoredConsumerCodec.write(out, set.consumer());
      }
      case Command.Import entries -> {
        out.u8(14);
        writeImport(out, entries);
      }
      case Command.UpgradeReserve _ -> out.u8(15);
      case Command.Compact compact -> {
        out.u8(16);
        out.varint(compact.incarnation());
        writePurge(out, compact.purge());
      }
      case Command.CreateBucketAt create -> {
        out.u8(17);
        BucketConfigCodec.write(out, create.config());
        out.fixed64(create.epochMillis());
      }
      case Command.KeepAlive keepAlive -> {
        out.u8(18);
        writeKeepAlive(out, keepAlive);
      }
    }
  }

  /**
   * Reads one command.
   *
   * @throws DamagedException if the bytes are malformed
   * @throws InvalidArgumentException if the decoded command is invalid
   */
  public static Command read(BinaryReader in) {
    int tag = in.u8();
    return switch (tag) {
      case 1 -> new Command.CreateBucket(BucketConfigCodec.read(in));
      case 2 -> new Command.UpdateBucket(BucketConfigCodec.read(in));
      case 3 -> new Command.DeleteBucket(in.string());
      case 4 -> readWrite(in);
      case 5 -> new Command.RemoveRevision(in.string(), in.varint());
      case 6 -> readPurge(in);
      case 7 -> new Command.AdvanceTime(in.varint());
      case 8 -> new Command.SetQuota(in.fixed64());
      case 9 -> new Command.Expire(in.varint(), in.unsignedInt());
      case 10 ->
          new Command.Copy(
              in.string(),
              in.string(),
              in.varint(),
              in.varint(),
              in.varint(),
              in.list(() -> OperationCodec.read(in)));
      case 11 -> new Command.SetMembers(in.varint(), in.string());
      case 12 -> new Command.DefaultQuota(in.fixed64(), in.bool());
      case 13 ->
          new Command.SetConsumer(
              in.string(), in.string(), ACTIONS.read(in), StoredConsumerCodec.read(in));
      case 15 -> new Command.UpgradeReserve();
      case 14 ->
          new Command.Import(
              in.string(),
              in.bool(),
              in.varint(),
              in.varint(),
              in.list(() ->
                  new Command.Import.Item(in.varint(), in.fixed64(), OperationCodec.read(in))));
      case 16 -> new Command.Compact(in.varint(), readPurge(in));
      case 17 -> new Command.CreateBucketAt(BucketConfigCodec.read(in), in.fixed64());
      case 18 -> readKeepAlive(in);
      case 19 -> readWrite(in).by(in.string());
      default -> throw in.unknown("command tag", 1, tag, "1 to 19");
    };
  }

  private static void writeWrite(BinaryWriter out, Command.Write write) {
    out.string(write.bucket());
    out.list(write.conditions(), condition -> ConditionCodec.write(out, condition));
    out.list(write.operations(), operation -> OperationCodec.write(out, operation));
    MessageIdCodec.write(out, write.id());
    out.fixed64(write.notAfter().nanos());
  }

  private static Command.Write readWrite(BinaryReader in) {
    return new Command.Write(
        in.string(),
        in.list(() -> ConditionCodec.read(in)),
        in.list(() -> OperationCodec.read(in)),
        MessageIdCodec.read(in),
        new LeaseTime(in.fixed64()));
  }

  private static void writeKeepAlive(BinaryWriter out, Command.KeepAlive keepAlive) {
    out.string(keepAlive.bucket());
    out.list(
        keepAlive.renewals(),
        renewal -> {
          LeaseRefCodec.write(out, renewal.lease());
          out.fixed64(renewal.ttl().nanos());
          out.fixed64(renewal.renewedNanos());
        });
    out.bool(keepAlive.urgent());
    out.fixed64(keepAlive.notAfter().nanos());
  }

  private static Command.KeepAlive readKeepAlive(BinaryReader in) {
    return new Command.KeepAlive(
        in.string(),
        in.list(() ->
            new LeaseKeeper.Renewal(LeaseRefCodec.read(in), new Ttl(in.fixed64()), in.fixed64())),
        in.bool(),
        new LeaseTime(in.fixed64()));
  }

  private static void writePurge(BinaryWriter out, Command.PurgeEntries purge) {
    out.string(purge.bucket());
    out.string(purge.filter());
    out.varint(purge.below());
    out.varint(purge.keep());
  }

  private static Command.PurgeEntries readPurge(BinaryReader in) {
    return new Command.PurgeEntries(in.string(), in.string(), in.varint(), in.varint());
  }

  private static void writeImport(BinaryWriter out, Command.Import entries) {
    out.string(entries.bucket());
    out.bool(entries.mirror());
    out.varint(entries.after());
    out.varint(entries.upTo());
    out.list(
        entries.items(),
        item -> {
          out.varint(item.revision());
          out.fixed64(item.createdEpochNanos());
          OperationCodec.write(out, item.operation());
        });
  }
}
