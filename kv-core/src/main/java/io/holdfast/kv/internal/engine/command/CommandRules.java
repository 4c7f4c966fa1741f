package io.holdfast.kv.internal.engine.command;

import io.holdfast.kv.InvalidArgumentException;
import io.holdfast.kv.LimitExceededException;
import io.holdfast.kv.Names;
import io.holdfast.kv.internal.RequestRules;

/**
 * Validates commands before they enter the log, so that each one can be encoded within a bounded
 * size. Immutable.
 *
 * <p>Log replay bypasses these rules, so tightening them does not affect stored data.
 *
 * @param maxCommandBytes the maximum encoded command size, from 1 KiB to {@value
 *     #MOST_COMMAND_BYTES} bytes
 */
public record CommandRules(int maxCommandBytes) {
  /** The upper bound of {@link #maxCommandBytes}, since a command must fit in one log entry. */
  public static final int MOST_COMMAND_BYTES = 256 << 20;

  private static final int MIN_COMMAND_BYTES = 1 << 10;

  /** Allows commands of up to 16 MiB. */
  public static final CommandRules DEFAULT = new CommandRules(16 << 20);

  /** Checks the range. */
  public CommandRules {
    checkMaxCommandBytes(maxCommandBytes);
  }

  /** Checks that a command size limit is within the supported range. */
  public static void checkMaxCommandBytes(int maxCommandBytes) {
    if (maxCommandBytes < MIN_COMMAND_BYTES || maxCommandBytes > MOST_COMMAND_BYTES) {
      throw new InvalidArgumentException(
          "max command bytes must be %s to %s, got %s"
              .formatted(MIN_COMMAND_BYTES, MOST_COMMAND_BYTES, maxCommandBytes));
    }
  }

  /**
   * Validates {@code command} and returns its encoded size in bytes.
   *
   * @throws InvalidArgumentException if the command is invalid
   * @throws LimitExceededException if it is too large
   */
  public long check(Command command) {
    if (command instanceof Command.Write write) {
      write.conditions().forEach(RequestRules::check);
      RequestRules.check(write.operations());
      RequestRules.check(write.id());
    } else if (command instanceof Command.KeepAlive keepAlive) {
      RequestRules.checkRenewals(keepAlive.renewals());
    } else if (command instanceof Command.Copy copy) {
      RequestRules.check(copy.operations());
    } else if (command instanceof Command.Import entries) {
      RequestRules.check(entries.operations());
    } else if (command instanceof Command.CreateBucket create) {
      RequestRules.check(create.config());
    } else if (command instanceof Command.CreateBucketAt) {
      throw new InvalidArgumentException(
          "cannot create a bucket with a given incarnation: submit CreateBucket instead");
    } else if (command instanceof Command.UpdateBucket update) {
      RequestRules.check(update.config());
    } else if (command instanceof Command.PurgeEntries purge) {
      RequestRules.checkText("key filter", purge.filter(), Names.MAX_KEY_BYTES);
    } else if (command instanceof Command.Compact compact) {
      RequestRules.checkText("key filter", compact.purge().filter(), Names.MAX_KEY_BYTES);
    }
    long bytes = CommandSize.of(command);
    if (bytes > maxCommandBytes) {
      throw new LimitExceededException(
          "a command of %s bytes exceeds the store's limit of %s: split it into smaller writes"
              .formatted(bytes, maxCommandBytes),
          maxCommandBytes,
          bytes);
    }
    return bytes;
  }
}
