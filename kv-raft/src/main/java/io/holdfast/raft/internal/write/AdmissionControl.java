package io.holdfast.raft.internal.write;

import io.holdfast.kv.OverloadedException;
import io.holdfast.kv.internal.engine.log.Sender;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Limits the number and size of pending commands (guarantee G35). Priority commands have extra
 * capacity, so that overload does not expire leases, and one client gets at most half of it.
 * Guarded by the {@link Batcher}.
 */
final class AdmissionControl {
  /** The pending priority commands of one client. */
  private static final class Share {
    int commands;
    long bytes;
  }

  private final BatchLimits limits;
  private final Map<Sender, Share> shares = new HashMap<>();
  private int commands;
  private long bytes;

  AdmissionControl(BatchLimits limits) {
    this.limits = limits;
  }

  /** Returns the submission, without its priority if its client has used up its share. */
  Submission withinShare(Submission submission) {
    Share share = submission.priority() ? shares.get(submission.sender()) : null;
    boolean usedUp =
        share != null
            && (share.commands >= limits.reservedCommands() / 2
                || share.bytes >= Math.min(limits.reservedBytes(), limits.batchBytes()) / 2);
    return usedUp ? submission.withoutPriority() : submission;
  }

  /**
   * Admits a command and returns null, or returns the rejection. An oversized command is admitted
   * if nothing else is pending.
   */
  @Nullable OverloadedException enter(Submission submission) {
    int maxCommands =
        limits.commandsInFlight() + (submission.isReserved() ? limits.reservedCommands() : 0);
    long maxBytes = limits.bytesInFlight() + (submission.isReserved() ? limits.reservedBytes() : 0);
    boolean tooLarge = commands > 0 && bytes + submission.bytes() > maxBytes;
    if (commands >= maxCommands || tooLarge) {
      return new OverloadedException(
          ("too many pending writes: %s commands with %s bytes (limits: %s and %s); "
                  + "nothing was written, try again")
              .formatted(commands, bytes, maxCommands, maxBytes),
          maxCommands);
    }
    commands++;
    bytes += submission.bytes();
    countShare(submission, 1);
    return null;
  }

  void leave(Batch batch) {
    commands -= batch.size();
    bytes -= batch.bytes();
    if (!shares.isEmpty()) {
      batch.submissions().forEach(submission -> countShare(submission, -1));
    }
  }

  private void countShare(Submission submission, int sign) {
    if (submission.priority()) {
      Share share = shares.computeIfAbsent(submission.sender(), client -> new Share());
      share.commands += sign;
      share.bytes += sign * submission.bytes();
      if (share.commands == 0) {
        shares.remove(submission.sender());
      }
    }
  }

  int commands() {
    return commands;
  }

  boolean isEmpty() {
    return commands == 0;
  }
}
