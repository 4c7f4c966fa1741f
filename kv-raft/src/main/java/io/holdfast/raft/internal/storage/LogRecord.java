package io.holdfast.raft.internal.storage;

/**
 * A Raft log record. The array is not copied, must not be modified, and is compared by identity.
 *
 * @param index the log index, starting at 1
 * @param term the Raft term, at least 0
 * @param kind a caller-defined type from 0 to 255
 * @param data the payload, possibly empty
 */
@SuppressWarnings(
    "ArrayRecordComponent") // copying would cost one allocation per record on the hottest path
public record LogRecord(long index, long term, int kind, byte[] data) {
  /** Validates the index, term and kind. */
  public LogRecord {
    if (index < 1 || term < 0 || kind < 0 || kind > 255) {
      throw new IllegalArgumentException(
          "log record with index %s (from 1), term %s (from 0) and kind %s (0 to 255) is out of range"
              .formatted(index, term, kind));
    }
  }
}
