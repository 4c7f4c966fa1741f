package io.holdfast.raft.internal.write;

import io.holdfast.kv.InvalidArgumentException;

/**
 * Limits on batching and pending writes.
 *
 * @param batchCommands the maximum number of commands per log entry
 * @param batchBytes the size at which a batch is sealed, at most {@value #MAX_BATCH_BYTES}; its
 *     last command may exceed it
 * @param batchesUnderWay the maximum number of uncommitted batches; a leader with distant followers
 *     may send one in several parts
 * @param commandsInFlight the maximum number of pending commands
 * @param bytesInFlight the maximum total size of pending commands
 * @param reservedCommands extra command capacity for lease renewals and lock releases, of which one
 *     client can use half
 * @param reservedBytes extra byte capacity for those commands
 */
public record BatchLimits(
    int batchCommands,
    long batchBytes,
    int batchesUnderWay,
    int commandsInFlight,
    long bytesInFlight,
    int reservedCommands,
    long reservedBytes) {
  /**
   * The default: 2048 commands and 1 MiB per entry, 16384 commands and 64 MiB in flight, a
   * sixteenth more reserved.
   */
  public static final BatchLimits DEFAULT =
      new BatchLimits(2048, 1 << 20, 1, 16_384, 64 << 20, 1024, 4 << 20);

  /** Well below the size of JRaft's queue, which blocks when full. */
  private static final int MAX_BATCHES_IN_FLIGHT = 64;

  /** Leaves space for the largest possible command within one log write. */
  static final int MAX_BATCH_BYTES = 64 << 20;

  /** Checks the ranges. */
  public BatchLimits {
    if (batchCommands < 1 || batchBytes < 1 || commandsInFlight < 1 || bytesInFlight < 1) {
      throw new InvalidArgumentException("batch and in-flight limits must be at least 1");
    }
    if (batchBytes > MAX_BATCH_BYTES) {
      throw new InvalidArgumentException(
          "batchBytes is " + batchBytes + ", expected at most " + MAX_BATCH_BYTES);
    }
    if (batchesUnderWay < 1 || batchesUnderWay > MAX_BATCHES_IN_FLIGHT) {
      throw new InvalidArgumentException(
          "batchesUnderWay is " + batchesUnderWay + ", expected 1 to " + MAX_BATCHES_IN_FLIGHT);
    }
    if (reservedCommands < 0 || reservedBytes < 0) {
      throw new InvalidArgumentException("reservedCommands and reservedBytes must not be negative");
    }
  }
}
