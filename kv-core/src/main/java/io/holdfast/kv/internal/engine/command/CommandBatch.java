package io.holdfast.kv.internal.engine.command;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The payload of a log entry: commands and the time at which they were batched. Immutable.
 *
 * @param wall the leader's wall-clock time
 * @param lease the lease time
 * @param commands the commands in apply order; may be empty
 * @param origin identifies a forwarded batch, or null if the leader created it
 */
public record CommandBatch(
    WallTime wall, LeaseTime lease, List<Command> commands, @Nullable Origin origin) {
  /** Copies the list. */
  public CommandBatch {
    commands = List.copyOf(commands);
  }

  /** Creates a batch that originated on the leader. */
  public CommandBatch(WallTime wall, LeaseTime lease, List<Command> commands) {
    this(wall, lease, commands, null);
  }
}
