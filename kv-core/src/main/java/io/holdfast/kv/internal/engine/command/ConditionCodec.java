package io.holdfast.kv.internal.engine.command;

import io.holdfast.kv.Condition;
import io.holdfast.kv.internal.BinaryReader;
import io.holdfast.kv.internal.BinaryWriter;

/** Encodes a {@link Condition} as a tag byte followed by the record's fields (ADR 002). */
final class ConditionCodec {
  private ConditionCodec() {}

  static void write(BinaryWriter out, Condition condition) {
    switch (condition) {
      case Condition.KeyAt at -> {
        named(out, 1, at.key());
        out.varint(at.revision());
      }
      case Condition.KeyAbsent absent -> named(out, 2, absent.key());
      case Condition.KeyUntraced untraced -> named(out, 3, untraced.key());
      case Condition.LeaseAlive alive -> {
        out.u8(4);
        LeaseRefCodec.write(out, alive.lease());
      }
      case Condition.OldestUnder oldest -> {
        named(out, 5, oldest.prefix());
        out.varint(oldest.revision());
      }
      case Condition.NewestUnder newest -> {
        named(out, 6, newest.prefix());
        out.varint(newest.revision());
      }
      case Condition.NewestMatching matching -> {
        named(out, 7, matching.filter());
        out.varint(matching.revision());
      }
      case Condition.BucketAt at -> {
        out.u8(8);
        out.varint(at.revision());
      }
      case Condition.LastMessageId last -> named(out, 9, last.id());
      case Condition.KeyLive live -> named(out, 10, live.key());
      case Condition.FewerUnder fewer -> {
        named(out, 11, fewer.prefix());
        out.varint(fewer.count());
      }
    }
  }

  static Condition read(BinaryReader in) {
    int tag = in.u8();
    return switch (tag) {
      case 1 -> new Condition.KeyAt(in.string(), in.varint());
      case 2 -> new Condition.KeyAbsent(in.string());
      case 3 -> new Condition.KeyUntraced(in.string());
      case 4 -> new Condition.LeaseAlive(LeaseRefCodec.read(in));
      case 5 -> new Condition.OldestUnder(in.string(), in.varint());
      case 6 -> new Condition.NewestUnder(in.string(), in.varint());
      case 7 -> new Condition.NewestMatching(in.string(), in.varint());
      case 8 -> new Condition.BucketAt(in.varint());
      case 9 -> new Condition.LastMessageId(in.string());
      case 10 -> new Condition.KeyLive(in.string());
      case 11 -> new Condition.FewerUnder(in.string(), in.varint());
      default -> throw in.unknown("condition tag", 1, tag, "1 to 11");
    };
  }

  private static void named(BinaryWriter out, int tag, String name) {
    out.u8(tag);
    out.string(name);
  }
}
