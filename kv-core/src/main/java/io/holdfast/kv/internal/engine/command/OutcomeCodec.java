package io.holdfast.kv.internal.engine.command;

import io.holdfast.kv.internal.BinaryReader;
import io.holdfast.kv.internal.BinaryWriter;
import io.holdfast.kv.internal.engine.command.Refusal.Code;
import java.util.List;

/**
 * Encodes an {@link Outcome} for snapshots and peer messages: a tag byte (1 Written, 2 BucketReady,
 * 3 Removed, 4 Advanced, 5 Refused, 6 QuotaSet, 7 MembersSet), then the record's fields. The
 * outcome of a keep-alive is never stored.
 */
public final class OutcomeCodec {
  private static final ByteTable<Code> CODES =
      new ByteTable<>(
          "refusal code",
          List.of(
              Code.BUCKET_NOT_FOUND,
              Code.BUCKET_EXISTS,
              Code.BUCKET_UPDATE_FORBIDDEN,
              Code.CONDITION_FAILED,
              Code.LEASE_GONE,
              Code.VALUE_TOO_LARGE,
              Code.BUCKET_FULL,
              Code.TTL_DISABLED,
              Code.ROLLUP_DISABLED,
              Code.DELETE_DISABLED,
              Code.PURGE_DISABLED,
              Code.REVISION_NOT_FOUND,
              Code.TOO_LATE,
              Code.REQUEST_ID_REUSED,
              Code.QUOTA_EXCEEDED,
              Code.MEMBERS_CHANGED,
              Code.RESTORING,
              Code.READ_ONLY));

  private OutcomeCodec() {}

  /** Writes {@code outcome}. */
  public static void write(BinaryWriter out, Outcome outcome) {
    switch (outcome) {
      case Outcome.Written written -> {
        out.u8(1);
        out.varint(written.incarnation());
        out.varint(written.firstRevision());
        out.varint(written.operations());
        out.bool(written.duplicate());
      }
      case Outcome.BucketReady ready -> {
        out.u8(2);
        out.varint(ready.incarnation());
        out.bool(ready.created());
      }
      case Outcome.Removed removed -> {
        out.u8(3);
        out.varint(removed.count());
      }
      case Outcome.Advanced advanced -> {
        out.u8(4);
        out.varint(advanced.expired());
      }
      case Outcome.Refused refused -> {
        out.u8(5);
        writeRefusal(out, refused.refusal());
      }
      case Outcome.QuotaSet set -> {
        out.u8(6);
        out.fixed64(set.bytes());
      }
      case Outcome.MembersSet set -> {
        out.u8(7);
        out.varint(set.version());
      }
      default -> throw new IllegalArgumentException("cannot encode unknown outcome: " + outcome);
    }
  }

  /** Reads an outcome; errors as in {@link BucketConfigCodec#read}. */
  public static Outcome read(BinaryReader in) {
    int tag = in.u8();
    return switch (tag) {
      case 1 -> new Outcome.Written(in.varint(), in.varint(), in.unsignedInt(), in.bool());
      case 2 -> new Outcome.BucketReady(in.varint(), in.bool());
      case 3 -> new Outcome.Removed(in.varint());
      case 4 -> new Outcome.Advanced(in.varint());
      case 5 -> new Outcome.Refused(readRefusal(in));
      case 6 -> new Outcome.QuotaSet(in.fixed64());
      case 7 -> new Outcome.MembersSet(in.varint());
      default -> throw in.unknown("outcome tag", 1, tag, "1 to 7");
    };
  }

  private static void writeRefusal(BinaryWriter out, Refusal refusal) {
    CODES.write(out, refusal.code());
    out.string(refusal.subject());
    out.fixed64(refusal.conditionIndex());
    out.fixed64(refusal.expected());
    out.fixed64(refusal.actual());
  }

  private static Refusal readRefusal(BinaryReader in) {
    return new Refusal(CODES.read(in), in.string(), (int) in.fixed64(), in.fixed64(), in.fixed64());
  }
}
