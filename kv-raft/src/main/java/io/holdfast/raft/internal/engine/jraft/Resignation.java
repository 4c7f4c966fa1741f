package io.holdfast.raft.internal.engine.jraft;

import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/** A leader's notice that it will send nothing more in {@code term}. It has an empty reply. */
record Resignation(long term) {
  private static final byte MARK = (byte) 0xC5;
  private static final int BYTES = 1 + Long.BYTES;

  byte[] encode() {
    return ByteBuffer.allocate(BYTES).put(MARK).putLong(term).array();
  }

  /** Returns the notice, or null if the request is something else. */
  static @Nullable Resignation read(byte[] request) {
    return request.length == BYTES && request[0] == MARK
        ? new Resignation(ByteBuffer.wrap(request).getLong(1))
        : null;
  }
}
