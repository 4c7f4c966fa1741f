package io.holdfast.raft.internal.apply;

import java.nio.ByteBuffer;

/**
 * Identifies a log entry in the requests of a {@link CommitPoller} and their replies, encoded as
 * {@link #MARK}, term and index.
 */
record LogPosition(long term, long index) {
  /** The first byte, which distinguishes this from other peer requests. */
  static final byte MARK = (byte) 0xC4;

  static final LogPosition NONE = new LogPosition(0, 0);

  private static final int BYTES = 1 + 2 * Long.BYTES;

  /** Returns {@link #NONE} for any other message, such as an older node's rejection. */
  static LogPosition decode(byte[] bytes) {
    var in = ByteBuffer.wrap(bytes);
    return bytes.length == BYTES && in.get() == MARK
        ? new LogPosition(in.getLong(), in.getLong())
        : NONE;
  }

  byte[] encode() {
    return ByteBuffer.allocate(BYTES).put(MARK).putLong(term).putLong(index).array();
  }

  boolean isAfter(LogPosition other) {
    return term != other.term ? term > other.term : index > other.index;
  }
}
