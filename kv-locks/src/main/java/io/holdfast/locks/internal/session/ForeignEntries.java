package io.holdfast.locks.internal.session;

import io.holdfast.kv.Entry;
import io.holdfast.kv.KeyRange;
import io.holdfast.kv.internal.logging.Log;
import io.holdfast.locks.internal.protocol.LockKeys;
import io.holdfast.locks.internal.protocol.LockRecord;
import io.holdfast.locks.internal.protocol.MutexWrites;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Detects lock entries that no lock client wrote. They have no lease, so they block the lock until
 * {@link io.holdfast.locks.Locks#evictAsync} removes them. They are logged but not removed
 * automatically, because their writer may rely on them. Confined to the session's mailbox.
 */
public final class ForeignEntries {
  /** The maps are cleared at this size, which at worst repeats a warning. */
  private static final int MAX = 1024;

  private static final int TICKETS_PER_CHECK = 8;

  private static final Log log = Log.of(ForeignEntries.class);

  private final Session session;

  /** The last reported revision, by lock key. */
  private final Map<String, Long> reported = new HashMap<>();

  /** The time of the last check, by lock key or queue prefix. */
  private final Map<String, Long> checked = new HashMap<>();

  ForeignEntries(Session session) {
    this.session = session;
  }

  /** Logs {@code lock} if it is a foreign entry, and returns whether this is the first report. */
  public boolean check(LockKeys keys, Entry lock) {
    if (!LockRecord.isForeign(lock)) {
      return false;
    }
    Long before = noted(reported, keys.lock(), lock.revision());
    if (before != null && before == lock.revision()) {
      return false;
    }
    log.warn(
        "Lock '{}' is blocked by a value that no lock client wrote (key {}, revision {}): evict"
            + " it or delete the key",
        keys.name(),
        keys.lock(),
        lock.revision());
    return true;
  }

  /** Checks a lock that {@code tryAcquire} found busy, at most once per TTL. */
  public void suspect(LockKeys keys) {
    if (isDue(keys.lock())) {
      session.request(
          bucket -> bucket.getAsync(keys.lock()),
          lock -> lock.ifPresentOrElse(entry -> check(keys, entry), () -> clear(keys.queue())),
          error -> {});
    }
  }

  /** Checks the tickets under the prefix {@code queue}, at most once per TTL. */
  public void suspect(String queue) {
    if (isDue(queue)) {
      clear(queue);
    }
  }

  private boolean isDue(String key) {
    long now = session.clock.nanos();
    Long before = checked.get(key);
    boolean due = before == null || now - before >= session.options.leaseTtl().toNanos();
    if (due) {
      noted(checked, key, now);
    }
    return due;
  }

  /** Removes tickets without a lease, which would block the queue forever. */
  private void clear(String queue) {
    session.request(
        bucket -> bucket.rangesAsync(List.of(KeyRange.oldest(queue, TICKETS_PER_CHECK))),
        tickets ->
            tickets.items().get(0).entries().stream()
                .filter(LockRecord::isForeignTicket)
                .forEach(this::removeTicket),
        error -> {});
  }

  private void removeTicket(Entry ticket) {
    session.request(
        bucket -> bucket.commitAsync(MutexWrites.remove(ticket)), result -> {}, error -> {});
  }

  private static Long noted(Map<String, Long> notes, String key, long value) {
    if (notes.size() >= MAX) {
      notes.clear();
    }
    return notes.put(key, value);
  }
}
