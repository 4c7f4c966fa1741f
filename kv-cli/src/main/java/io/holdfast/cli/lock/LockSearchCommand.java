package io.holdfast.cli.lock;

import io.holdfast.cli.held.InspectCommand;
import io.holdfast.cli.support.TerminalText;
import io.holdfast.kv.internal.LockLayout.Purpose;
import io.holdfast.locks.Locks;
import io.holdfast.locks.internal.inspect.LockState;
import io.holdfast.locks.internal.inspect.LockTable;
import java.util.List;

/** The base class of commands that find locks in every bucket, unless one is named. */
abstract class LockSearchCommand extends InspectCommand {
  LockSearchCommand() {
    super(Locks.BUCKET);
  }

  /** Returns the locks of a bucket. A search omits the holds of elections and partitions. */
  final List<LockState> locksIn(String bucket, LockTable table) {
    return table.locks().stream()
        .filter(lock -> isObvious(bucket) || lock.purposeIn(bucket) == Purpose.LOCK)
        .toList();
  }

  /** Returns the words that name a bucket, or none if the user expects that one. */
  final String where(String bucket) {
    return isObvious(bucket) ? "" : " in bucket " + TerminalText.shown(bucket);
  }

  private boolean isObvious(String bucket) {
    return hasNamedBucket() || bucket.equals(Locks.BUCKET);
  }
}
