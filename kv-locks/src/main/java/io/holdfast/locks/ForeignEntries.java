package io.holdfast.locks;

import io.holdfast.kv.Entry;
import io.holdfast.kv.KeyRange;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Notices locks whose entry was written by other hands. No lease ends such an entry, so the lock
 * stays taken; and it is not removed from here, since somebody may rely on it: a lock is never
 * given to a second one in silence. It is reported once, and {@link Locks#evictAsync} removes it.
 *
 * <p>Confined to the session's mailbox.
 */
final class ForeignEntries {
  /** Beyond this all is forgotten, which costs a repeated warning at most. */
  private static final int MOST = 1024;

  private static final int TICKETS_PER_CHECK = 8;

  private static final Logger log = LoggerFactory.getLogger(ForeignEntries.class);

  private final Session session;

  /** By lock: the revision that was reported. */
  private final Map<String, Long> reported = new HashMap<>();

  /** By lock or line: when a vain try last led to a look. */
  private final Map<String, Long> looked = new HashMap<>();

  ForeignEntries(Session session) {
    this.session = session;
  }

  /** Reports {@code lock} if it is of foreign origin; true if it was not reported before. */
  boolean check(LockKeys keys, Entry lock) {
    if (!LockRecord.isForeign(lock)) {
      return false;
    }
    Long before = noted(reported, keys.lock(), lock.revision());
    if (before != null && before == lock.revision()) {
      return false;
    }
    log.warn(
        "Lock '{}' is blocked by a value that no lock client wrote (key {}, revision {}): it stays"
            + " taken until that is evicted or deleted",
        keys.name(),
        keys.lock(),
        lock.revision());
    return true;
  }

  /** A try found the lock taken. It does not look by what, so once per time to live this does. */
  void suspect(LockKeys keys) {
    if (isDue(keys.lock())) {
      session.ask(
          bucket -> bucket.getAsync(keys.lock()),
          lock -> lock.ifPresentOrElse(entry -> check(keys, entry), () -> clear(keys.queue())),
          error -> {});
    }
  }

  /** Does the same for the tickets under the prefix {@code queue}. */
  void suspect(String queue) {
    if (isDue(queue)) {
      clear(queue);
    }
  }

  private boolean isDue(String key) {
    long now = session.clock.nanos();
    Long before = looked.get(key);
    boolean due = before == null || now - before >= session.options.leaseTtl().toNanos();
    if (due) {
      noted(looked, key, now);
    }
    return due;
  }

  /** Removes tickets that no lease ends: who has one would wait for ever, and all behind it. */
  private void clear(String queue) {
    session.ask(
        bucket -> bucket.rangesAsync(List.of(KeyRange.oldest(queue, TICKETS_PER_CHECK))),
        tickets ->
            tickets.items().get(0).entries().stream()
                .filter(LockRecord::isForeignTicket)
                .forEach(this::removeTicket),
        error -> {});
  }

  private void removeTicket(Entry ticket) {
    session.ask(
        bucket -> bucket.commitAsync(MutexWrites.remove(ticket)), result -> {}, error -> {});
  }

  private static Long noted(Map<String, Long> notes, String key, long value) {
    if (notes.size() >= MOST) {
      notes.clear();
    }
    return notes.put(key, value);
  }
}
