package io.holdfast.net.server.internal.access;

import io.holdfast.kv.BucketConfig;
import io.holdfast.kv.Operation;
import io.holdfast.kv.internal.AuthorHeader;
import io.holdfast.kv.internal.LockLayout;
import io.holdfast.kv.internal.LockWrites;
import io.holdfast.kv.internal.engine.command.Command;
import io.holdfast.kv.internal.engine.store.LocalStore;
import io.holdfast.kv.internal.engine.table.BucketView;
import io.holdfast.kv.internal.text.Excerpt;
import io.holdfast.kv.internal.text.HeaderText;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Decides which writes record their user as the author. */
public final class Authorship {
  /** The characters of a user's name that are recorded. */
  private static final int MAX_NAME = 256;

  private Authorship() {}

  /** Returns {@code write} with its author, if it gets one. An anonymous user's name is empty. */
  public static Command.Write of(LocalStore store, Command.Write write, String user) {
    return !user.isEmpty() && isRecorded(store, write)
        ? write.by(Excerpt.of(user, MAX_NAME))
        : write;
  }

  /**
   * Returns the operation of an import with its author. Only the importing user vouches for the
   * author in the source, so both are named.
   *
   * @param claimed the header that the client sent, or null
   */
  public static Operation ofImport(
      LocalStore store, Command.Write write, @Nullable String claimed, String user) {
    Operation operation = write.operations().getFirst();
    if ((claimed == null && user.isEmpty()) || !isRecorded(store, write)) {
      return operation;
    }
    String source = claimed == null ? "" : Excerpt.of(HeaderText.decode(claimed), MAX_NAME) + ", ";
    String copier = user.isEmpty() ? "" : " by " + Excerpt.of(user, MAX_NAME);
    return AuthorHeader.set(operation, source + "copied" + copier);
  }

  /** A bucket that this node does not know yet may have just been created through another. */
  private static boolean isRecorded(LocalStore store, Command.Write write) {
    BucketView bucket = store.view().bucket(write.bucket());
    boolean ofLocks =
        bucket == null
            ? isOfLockClient(write.operations())
            : isForLocks(bucket.config(), write.operations());
    return !ofLocks && store.supportsFormat(Command.Write.AUTHOR_FORMAT);
  }

  /** A lock bucket that an operator has created has no marker, so there the write decides. */
  static boolean isForLocks(BucketConfig bucket, List<Operation> operations) {
    return LockLayout.isLockBucket(bucket)
        || (LockLayout.canHoldLocks(bucket) && isOfLockClient(operations));
  }

  private static boolean isOfLockClient(List<Operation> operations) {
    return LockWrites.isOfProtocol(operations)
        && operations.stream()
            .map(Operation::key)
            .allMatch(key -> LockWrites.isAwaited(key) || key.startsWith(LockLayout.MEMBER_PREFIX));
  }
}
