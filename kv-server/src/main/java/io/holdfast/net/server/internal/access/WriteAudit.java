package io.holdfast.net.server.internal.access;

import io.holdfast.kv.Operation;
import io.holdfast.kv.Ttl;
import io.holdfast.kv.internal.LockLayout;
import io.holdfast.kv.internal.engine.command.Command;
import io.holdfast.kv.internal.engine.store.LocalStore;
import io.holdfast.kv.internal.engine.table.BucketView;
import org.jspecify.annotations.Nullable;

/** Audits single writes that destroy history or can take a lock from its holder. */
public final class WriteAudit {
  private WriteAudit() {}

  /** Logs the write unless it is routine. Lock clients release with markers that expire. */
  public static void record(LocalStore store, Command.Write write, String client) {
    if (write.operations().size() != 1) {
      return;
    }
    Operation operation = write.operations().get(0);
    if (operation instanceof Operation.Put put && put.rollup() == Operation.Rollup.BUCKET) {
      AuditLog.purge(client, "requested a rollup of bucket " + write.bucket());
    } else if (isLastingMarker(operation) && holdsLocks(store.view().bucket(write.bucket()))) {
      AuditLog.lockRemoval(client, "requested the removal of " + target(write));
    } else if (isLastingMarker(operation) && operation instanceof Operation.Purge) {
      AuditLog.purge(client, "requested a purge of " + target(write));
    }
  }

  private static boolean isLastingMarker(Operation operation) {
    return (operation instanceof Operation.Delete delete && delete.ttl().equals(Ttl.NONE))
        || (operation instanceof Operation.Purge purge && purge.ttl().equals(Ttl.NONE));
  }

  private static String target(Command.Write write) {
    return write.operations().get(0).key() + " in bucket " + write.bucket();
  }

  private static boolean holdsLocks(@Nullable BucketView bucket) {
    return bucket != null && LockLayout.isLockBucket(bucket.config());
  }
}
