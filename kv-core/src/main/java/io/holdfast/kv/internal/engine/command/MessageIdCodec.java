package io.holdfast.kv.internal.engine.command;

import io.holdfast.kv.internal.BinaryReader;
import io.holdfast.kv.internal.BinaryWriter;
import io.holdfast.kv.internal.MessageId;

/** Encodes a {@link MessageId} in commands and snapshots (ADR 002). */
public final class MessageIdCodec {
  private MessageIdCodec() {}

  /** Writes {@code id}. */
  public static void write(BinaryWriter out, MessageId id) {
    switch (id) {
      case MessageId.None _ -> out.u8(0);
      case MessageId.Foreign foreign -> {
        out.u8(1);
        out.string(foreign.id());
      }
      case MessageId.Request request -> {
        out.u8(2);
        out.string(request.client());
        out.varint(request.sequence());
        out.varint(request.settledBelow());
      }
    }
  }

  /** Reads a message id; errors as in {@link BucketConfigCodec#read}. */
  public static MessageId read(BinaryReader in) {
    int tag = in.u8();
    return switch (tag) {
      case 0 -> MessageId.NONE;
      case 1 -> new MessageId.Foreign(in.string());
      case 2 -> new MessageId.Request(in.string(), in.varint(), in.varint());
      default -> throw in.unknown("message id tag", 1, tag, "0 to 2");
    };
  }
}
