package io.holdfast.cli.kv;

import io.holdfast.cli.support.Confirmation;
import io.holdfast.cli.support.ExitCode;
import io.holdfast.cli.support.Limits;
import io.holdfast.kv.Bucket;
import io.holdfast.kv.UnauthorisedException;
import io.holdfast.kv.internal.LockLayout;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The base class of commands that remove a key and print the marker's revision. */
abstract class RemoveCommand extends BucketCommand {
  @Mixin private Confirmation confirmation = new Confirmation();

  @Parameters(index = "1", paramLabel = "KEY", description = "The key.")
  private String key;

  @Option(
      names = "--revision",
      paramLabel = "N",
      description = "Remove the key only if it is at this revision.")
  private @Nullable Long expected;

  /** Returns whether the removal destroys the key's history. */
  abstract boolean isIrreversible();

  /** Removes the key unconditionally and returns the marker's revision. */
  abstract long remove(Bucket bucket, String key) throws InterruptedException;

  /** Removes the key only if it is at revision {@code expected}. */
  abstract long remove(Bucket bucket, String key, long expected) throws InterruptedException;

  @Override
  protected final void check() {
    if (expected != null) {
      Limits.check("--revision", expected, 1);
    }
  }

  @Override
  protected final int with(Bucket bucket) throws Exception {
    if (confirmation.isNeeded()) {
      String target = "'" + key + "' in bucket '" + bucketName() + "'";
      if (holdsLocks(bucket)) {
        confirmation.ask("Remove " + target + "? This can take a lock from its holder.");
      } else if (isIrreversible()) {
        confirmation.ask("Remove " + target + " with its history?");
      }
    }
    long revision = expected != null ? remove(bucket, key, expected) : remove(bucket, key);
    printer().revision(bucketName(), key, revision);
    return ExitCode.DONE;
  }

  private boolean holdsLocks(Bucket bucket) throws InterruptedException {
    try {
      return LockLayout.isDefaultLockBucket(bucketName())
          || LockLayout.isLockBucket(bucket.status().config());
    } catch (UnauthorisedException writeOnly) {
      return false;
    }
  }
}
