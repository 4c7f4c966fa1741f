package io.holdfast.locks.internal.mutex;

import io.holdfast.kv.Entry;
import io.holdfast.kv.Listing;
import io.holdfast.locks.internal.protocol.LockKeys;
import io.holdfast.locks.internal.session.Session;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Checks, with at most two reads, whether the holder's lease is about to expire. A live holder
 * renews at least every third of the TTL. Confined to the session's mailbox.
 *
 * <p>The check compares store timestamps, which can jump. It affects only how soon the waiter opens
 * its watch.
 */
final class HolderLeaseProbe {
  /** Shorter waits are not probed. */
  static final Duration DELAY = Duration.ofMillis(150);

  private final Session session;
  private final LockKeys keys;
  private final String ticket;
  private final Consumer<Entry> onHolder;

  /** Creates a probe that passes the lock's entry, whenever it reads one, to {@code onHolder}. */
  HolderLeaseProbe(Session session, LockKeys keys, String ticket, Consumer<Entry> onHolder) {
    this.session = session;
    this.keys = keys;
    this.ticket = ticket;
    this.onHolder = onHolder;
  }

  /**
   * Runs {@code onExpiring} if the holder has no lease, or one that may expire within {@code wait}
   * of the ticket's creation.
   */
  void check(Duration wait, Runnable onExpiring) {
    session.request(
        bucket -> bucket.entriesAsync(keys.lock(), ticket),
        found -> found(found, wait, onExpiring),
        error -> {});
  }

  private void found(Listing<Entry> found, Duration wait, Runnable onExpiring) {
    Entry lock = entry(found, keys.lock());
    Entry mine = entry(found, ticket);
    if (lock != null) {
      onHolder.accept(lock);
    }
    if (lock == null || mine == null || lock.owner().isEmpty()) {
      onExpiring.run();
    } else if (lock.revision() < mine.revision()) {
      session.request(
          bucket -> bucket.getAsync(lock.owner().get().key()),
          lease -> {
            if (endsWithin(wait, lease, mine)) {
              onExpiring.run();
            }
          },
          error -> {});
    }
  }

  private static boolean endsWithin(Duration wait, Optional<Entry> lease, Entry mine) {
    if (lease.isEmpty()) {
      return true;
    }
    long age = mine.createdEpochNanos() - lease.get().renewedEpochNanos();
    // Doubled because the watch takes time to open.
    return lease.get().ttl().nanos() - age < 2 * wait.toNanos();
  }

  private static @Nullable Entry entry(Listing<Entry> found, String key) {
    return found.items().stream().filter(entry -> entry.key().equals(key)).findFirst().orElse(null);
  }
}
