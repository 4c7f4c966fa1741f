package io.holdfast.raft.write;

import io.holdfast.kv.OverloadedException;
import org.jspecify.annotations.Nullable;

/**
 * Limits the number and size of pending commands (guarantee G35). Priority commands have extra
 * capacity, so that overload does not expire leases. Guarded by the {@link Batcher}.
 */
final class AdmissionControl {
  private final BatchLimits limits;
  private int commands;
  private long bytes;

  AdmissionControl(BatchLimits limits) {
    this.limits = limits;
  }

  /**
   * Admits a command and returns null, or returns the rejection. An oversized command is admitted
   * if nothing else is pending.
   */
  @Nullable OverloadedException enter(Submission submission) {
    int maxCommands =
        limits.commandsInFlight() + (submission.priority() ? limits.reservedCommands() : 0);
    long maxBytes = limits.bytesInFlight() + (submission.priority() ? limits.reservedBytes() : 0);
    boolean tooLarge = commands > 0 && bytes + submission.bytes() > maxBytes;
    if (commands >= maxCommands || tooLarge) {
      return new OverloadedException(
          ("too many pending writes: %d commands with %d bytes (limits: %d and %d); "
                  + "nothing was written, try again")
              .formatted(commands, bytes, maxCommands, maxBytes),
          maxCommands);
    }
    commands++;
    bytes += submission.bytes();
    return null;
  }

  void leave(Batch batch) {
    commands -= batch.size();
    bytes -= batch.bytes();
  }

  int commands() {
    return commands;
  }

  boolean isEmpty() {
    return commands == 0;
  }
}
