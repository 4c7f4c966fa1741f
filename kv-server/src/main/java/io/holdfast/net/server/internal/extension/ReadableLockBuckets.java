package io.holdfast.net.server.internal.extension;

import io.holdfast.kv.UnauthorisedException;
import io.holdfast.kv.internal.LockLayout;
import io.holdfast.kv.internal.engine.table.BucketView;
import io.holdfast.kv.internal.engine.table.StoreView;
import io.holdfast.net.access.Permissions;
import io.holdfast.net.internal.wire.ExtensionSubject;
import io.holdfast.net.internal.wire.ExtensionSubject.Verb;
import io.holdfast.net.server.internal.access.ExtensionAuthorizer;
import java.util.List;

/** Finds the buckets whose locks a user may read. */
final class ReadableLockBuckets {
  /** Keeps a reply with the longest names below the default payload limit. */
  private static final int MAX_NAMES = 1000;

  private ReadableLockBuckets() {}

  /** Returns the names, or none if there are too many for a reply. */
  static List<String> of(StoreView store, Permissions user) {
    List<String> names =
        store.bucketNames().stream()
            .filter(name -> holdsLocks(store, name) && mayRead(user, name))
            .limit(MAX_NAMES + 1)
            .toList();
    return names.size() > MAX_NAMES ? List.of() : names;
  }

  private static boolean holdsLocks(StoreView store, String name) {
    BucketView bucket = store.bucket(name);
    return bucket != null
        && (LockLayout.canHoldLocks(bucket.config()) || LockLayout.isDefaultLockBucket(name));
  }

  private static boolean mayRead(Permissions user, String bucket) {
    String subject = ExtensionSubject.of(Verb.LIST, bucket);
    try {
      var authorizer = new ExtensionAuthorizer(user, subject, bucket);
      authorizer.checkStatus();
      authorizer.checkList(List.of(LockLayout.MUTEXES));
      return user.mayPublish(subject);
    } catch (UnauthorisedException _) {
      return false;
    }
  }
}
