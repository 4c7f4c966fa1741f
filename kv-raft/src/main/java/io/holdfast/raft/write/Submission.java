package io.holdfast.raft.write;

import io.holdfast.kv.command.Command;
import io.holdfast.kv.command.CommandSize;
import io.holdfast.kv.command.Outcome;
import io.holdfast.kv.command.VitalCommands;
import java.util.concurrent.CompletableFuture;

/**
 * A pending command and its future.
 *
 * @param bytes the exact encoded size
 * @param priority whether it has priority: one of the {@link VitalCommands}, within the size limit
 * @param urgent whether it has priority and joins the next batch, ahead of any backlog
 * @param deadline the deadline after which it is rejected if still unwritten, across all retries
 */
record Submission(
    Command command,
    long bytes,
    boolean priority,
    boolean urgent,
    long deadline,
    CompletableFuture<Outcome> answer) {
  /** The maximum size of a priority command, well above that of a renewal or release. */
  static final int MAX_VITAL_BYTES = 64 << 10;

  private static final int MAX_SMALL_BYTES = 4 << 10;

  /**
   * Measures a command and starts its deadline.
   *
   * @throws io.holdfast.kv.InvalidArgumentException if it cannot be encoded
   */
  static Submission of(Command command, WaitLimit waitLimit) {
    return of(command, CommandSize.of(command), waitLimit);
  }

  /** Creates a submission for a command whose size is known. */
  static Submission of(Command command, long bytes, WaitLimit waitLimit) {
    boolean priority = isPriority(command, bytes);
    return new Submission(
        command,
        bytes,
        priority,
        priority && VitalCommands.mayOvertake(command),
        waitLimit.deadline(),
        new CompletableFuture<>());
  }

  boolean isSmall() {
    return bytes <= MAX_SMALL_BYTES;
  }

  /** Returns whether a local or forwarded command has priority. */
  static boolean isPriority(Command command) {
    return isPriority(command, CommandSize.of(command));
  }

  private static boolean isPriority(Command command, long bytes) {
    return bytes <= MAX_VITAL_BYTES && VitalCommands.include(command);
  }
}
