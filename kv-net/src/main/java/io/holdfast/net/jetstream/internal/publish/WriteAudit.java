package io.holdfast.net.jetstream.internal.publish;

import io.holdfast.kv.Operation;
import io.holdfast.kv.command.Command;
import io.holdfast.kv.store.LocalStore;
import io.holdfast.kv.watch.BucketView;
import io.holdfast.net.access.internal.AuditLog;
import org.jspecify.annotations.Nullable;

/** Audits published writes that destroy history or can take a lock from its holder. */
final class WriteAudit {
  /** The start of the description that lock clients give their buckets. */
  private static final String LOCK_BUCKET = "leases, tickets and locks";

  private WriteAudit() {}

  /** Lock clients release through transactions, so their own deletes do not arrive here. */
  static void record(LocalStore store, Command.Write write, String client) {
    Operation operation = write.operations().get(0);
    if (operation instanceof Operation.Put put) {
      if (put.rollup() == Operation.Rollup.BUCKET) {
        AuditLog.purge(client, "requested a rollup of bucket " + write.bucket());
      }
    } else if (holdsLocks(store.view().bucket(write.bucket()))) {
      AuditLog.lockRemoval(client, "requested the removal of " + target(write));
    } else if (operation instanceof Operation.Purge) {
      AuditLog.purge(client, "requested a purge of " + target(write));
    }
  }

  private static String target(Command.Write write) {
    return write.operations().get(0).key() + " in bucket " + write.bucket();
  }

  private static boolean holdsLocks(@Nullable BucketView bucket) {
    return bucket != null
        && (bucket.config().description().startsWith(LOCK_BUCKET)
            || bucket.config().name().equals("locks")
            || bucket.config().name().equals("elections"));
  }
}
