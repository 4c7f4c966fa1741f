package io.holdfast.raft.internal.storage.log;

import org.jspecify.annotations.Nullable;

/** The type of a log frame. The codes are part of the file format and must not change. */
public enum FrameKind {
  /** A batch of records. */
  RECORDS(1),
  /** Discards the records after an index. */
  TRUNCATE_AFTER(2),
  /** Discards the records before an index. */
  TRUNCATE_BEFORE(3),
  /** Discards all records and sets the next index. */
  RESET(4),
  /** The log continues in the next segment. */
  SEAL(5),
  /** Confirms that all earlier frames are durable. The next frame overwrites it. */
  MARK(6);

  public final int code;

  FrameKind(int code) {
    this.code = code;
  }

  static @Nullable FrameKind of(int code) {
    for (var kind : values()) {
      if (kind.code == code) {
        return kind;
      }
    }
    return null;
  }
}
