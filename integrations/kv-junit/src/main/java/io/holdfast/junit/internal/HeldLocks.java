package io.holdfast.junit.internal;

import io.holdfast.kv.BucketStatus;
import io.holdfast.kv.Entry;
import io.holdfast.kv.KeyValueStore;
import io.holdfast.kv.internal.ExpiringHolds;
import io.holdfast.kv.internal.LockLayout;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/**
 * Finds held locks, permits and leaderships in all buckets, using the keys and headers in
 * docs/contributing/lock-protocol.md.
 */
public final class HeldLocks {
  private HeldLocks() {}

  /** Returns the names of held locks, each with its bucket unless that is {@code locks}. */
  public static List<String> in(KeyValueStore store) throws InterruptedException {
    var held = new ArrayList<String>();
    for (BucketStatus bucket : store.buckets()) {
      String name = bucket.config().name();
      for (Entry entry :
          store.bucket(name).entries(LockLayout.HOLDS.toArray(String[]::new)).items()) {
        // A released lock's entry has no owner, and an application's key has no attempt header.
        if (entry.owner().isPresent()
            && LockLayout.isHoldOrTicket(entry.headers())
            && !ExpiringHolds.contains(entry.owner().get().key())
            && !ExpiringHolds.contains(entry.headers().first(LockLayout.ATTEMPT).orElseThrow())) {
          held.add(
              name.equals(LockLayout.LOCKS_BUCKET) ? nameIn(entry) : nameIn(entry) + " in " + name);
        }
      }
    }
    return held;
  }

  private static String nameIn(Entry holder) {
    String token = holder.key().split("\\.", -1)[1];
    return URLDecoder.decode(token.replace('=', '%'), StandardCharsets.UTF_8);
  }
}
