package io.holdfast.kv.internal.engine.command;

import io.holdfast.kv.LeaseRef;
import io.holdfast.kv.internal.BinaryReader;
import io.holdfast.kv.internal.BinaryWriter;
import org.jspecify.annotations.Nullable;

/** Encodes a {@link LeaseRef} in commands and snapshots (ADR 002). */
public final class LeaseRefCodec {
  private LeaseRefCodec() {}

  /** Writes {@code lease}. */
  public static void write(BinaryWriter out, LeaseRef lease) {
    out.string(lease.key());
    out.varint(lease.revision());
  }

  /** Reads a lease; errors as in {@link BucketConfigCodec#read}. */
  public static LeaseRef read(BinaryReader in) {
    return new LeaseRef(in.string(), in.varint());
  }

  /** Writes a presence flag followed by the owner, if any. */
  public static void writeOwner(BinaryWriter out, @Nullable LeaseRef owner) {
    out.bool(owner != null);
    if (owner != null) {
      write(out, owner);
    }
  }

  /** Reads what {@link #writeOwner} wrote. */
  public static @Nullable LeaseRef readOwner(BinaryReader in) {
    return in.bool() ? read(in) : null;
  }
}
