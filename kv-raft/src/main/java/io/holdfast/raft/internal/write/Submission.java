package io.holdfast.raft.internal.write;

import io.holdfast.kv.Operation;
import io.holdfast.kv.internal.LockWrites;
import io.holdfast.kv.internal.engine.command.Command;
import io.holdfast.kv.internal.engine.command.CommandSize;
import io.holdfast.kv.internal.engine.command.Outcome;
import io.holdfast.kv.internal.engine.command.VitalCommands;
import io.holdfast.kv.internal.engine.log.Sender;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * A pending command and its future.
 *
 * @param bytes the exact encoded size
 * @param priority whether it has reserved capacity and joins the next batch, ahead of any backlog
 * @param deadline the deadline after which it is rejected if still unwritten, across all retries
 */
record Submission(
    Command command,
    long bytes,
    Sender sender,
    boolean priority,
    long deadline,
    CompletableFuture<Outcome> answer) {
  /** The maximum size of a command that has priority or is accepted by a full disk. */
  static final int MAX_VITAL_BYTES = 64 << 10;

  private static final int MAX_SMALL_BYTES = 4 << 10;

  /** A key that one client writes. */
  record Target(Sender client, String bucket, String key) {}

  /**
   * Measures a local command and starts its deadline.
   *
   * @throws io.holdfast.kv.InvalidArgumentException if it cannot be encoded
   */
  static Submission of(Command command, WaitLimit waitLimit) {
    return of(command, CommandSize.of(command), Sender.LOCAL, waitLimit);
  }

  /** Creates a submission for a command whose size is known. */
  static Submission of(Command command, long bytes, Sender sender, WaitLimit waitLimit) {
    boolean priority =
        !sender.isChain() && bytes <= MAX_VITAL_BYTES && VitalCommands.mayOvertake(command);
    return new Submission(
        command, bytes, sender, priority, waitLimit.deadline(), new CompletableFuture<>());
  }

  Submission withoutPriority() {
    return new Submission(command, bytes, sender, false, deadline, answer);
  }

  /** Returns whether it waits for other commands to share its log entry. */
  boolean mayWait() {
    return command instanceof Command.KeepAlive keepAlive && !keepAlive.urgent();
  }

  boolean isSmall() {
    return bytes <= MAX_SMALL_BYTES;
  }

  /** Returns whether it may use the reserved capacity, as the cluster's own commands also do. */
  boolean isReserved() {
    return priority
        || command instanceof Command.Expire
        || command instanceof Command.AdvanceTime
        || command instanceof Command.SetMembers
        || command instanceof Command.SetQuota;
  }

  /** Returns whether a full disk accepts it. */
  boolean isVital() {
    return bytes <= MAX_VITAL_BYTES && VitalCommands.include(command);
  }

  /** Returns whether a full disk accepts a forwarded command. */
  static boolean isVital(Command command) {
    return CommandSize.of(command) <= MAX_VITAL_BYTES && VitalCommands.include(command);
  }

  /** Returns those of its keys that a command with priority could also write. */
  List<Target> lockKeys() {
    var found = new ArrayList<Target>(0);
    if (command instanceof Command.Write write) {
      for (Operation operation : write.operations()) {
        if (LockWrites.isProtocolKey(operation.key())) {
          found.add(new Target(sender.owner(), write.bucket(), operation.key()));
        }
      }
    }
    return found;
  }
}
