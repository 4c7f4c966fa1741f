package io.holdfast.kv.internal.engine.command;

import io.holdfast.kv.internal.BinaryReader;
import io.holdfast.kv.internal.BinaryWriter;
import io.holdfast.kv.internal.engine.table.StoredConsumer;

/** Encodes a durable consumer in commands and snapshots. */
public final class StoredConsumerCodec {
  private StoredConsumerCodec() {}

  /** Writes {@code consumer}. */
  public static void write(BinaryWriter out, StoredConsumer consumer) {
    out.fixed64(consumer.createdEpochNanos());
    out.bytes(consumer.config());
    out.varint(consumer.newestOnlyUpTo());
    out.varint(consumer.delivered());
    out.varint(consumer.position());
  }

  /** Reads a consumer. */
  public static StoredConsumer read(BinaryReader in) {
    return new StoredConsumer(in.fixed64(), in.bytes(), in.varint(), in.varint(), in.varint());
  }
}
