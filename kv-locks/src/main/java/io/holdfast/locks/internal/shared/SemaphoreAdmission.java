package io.holdfast.locks.internal.shared;

import io.holdfast.kv.Condition;
import io.holdfast.kv.Entry;
import io.holdfast.kv.InvalidArgumentException;
import io.holdfast.kv.Operation;
import io.holdfast.kv.Transaction;
import io.holdfast.locks.internal.protocol.SharedKeys;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Admits holders to a semaphore. Validates the caller's permit count once, and then follows
 * resizes. Confined to the session's mailbox.
 */
final class SemaphoreAdmission implements AdmissionRule {
  private final SharedKeys keys;
  private final int expectedPermits;
  private final int permits;
  private @Nullable SemaphoreSize size;

  /** Creates the rule for holds of {@code permits} permits each. */
  SemaphoreAdmission(SharedKeys keys, int expectedPermits, int permits) {
    this.permits = permits;
    this.keys = keys;
    this.expectedPermits = expectedPermits;
  }

  @Override
  public boolean isKnown() {
    return size != null && size.revision() > 0 && size.permits() >= permits;
  }

  @Override
  public int permits() {
    return permits;
  }

  @Override
  public String blockedReason() {
    return (permits == 1 ? "no permit was free" : permits + " permits were not free")
        + ", or there are earlier waiters";
  }

  @Override
  public List<Condition> conditions() {
    var known = known();
    return List.of(
        known.revision() == 0
            ? new Condition.KeyAbsent(keys.size())
            : new Condition.KeyAt(keys.size(), known.revision()),
        new Condition.FewerUnder(keys.held(), known.permits() - permits + 1L));
  }

  @Override
  public List<String> blockers() {
    return List.of(keys.held());
  }

  @Override
  public boolean admits(long holders) {
    return holders + permits <= known().permits();
  }

  @Override
  public List<String> toWatch(Entry holder) {
    return List.of(keys.held() + '>', keys.size());
  }

  @Override
  public Operation.Put label(Operation.Put put) {
    return new Operation.Put(
        put.key(),
        put.value(),
        put.headers().plus(SharedKeys.PERMITS, Integer.toString(expectedPermits)),
        put.ttl(),
        put.owner(),
        put.rollup());
  }

  private SemaphoreSize known() {
    return Objects.requireNonNull(size, "the semaphore size has not been read");
  }

  @Override
  public @Nullable Transaction update(SharedQueueSnapshot line) {
    Entry found = line.size();
    if (found == null) {
      return withoutSize(line);
    }
    var stored = SemaphoreSize.of(found);
    // A temporary entry is not the result of a resize, so there is no change to follow.
    if ((size == null || found.ttl().isFinite()) && !stored.isCalled(expectedPermits)) {
      throw mismatch(Integer.toString(stored.permits()));
    }
    size = stored;
    checkFits(stored.permits());
    return null;
  }

  /** Fails a request that could never be granted, and would block the waiters behind it. */
  private void checkFits(int capacity) {
    if (permits > 1 && permits > capacity) {
      throw new InvalidArgumentException(
          "cannot acquire "
              + permits
              + " permits of "
              + keys
              + ", which has "
              + capacity
              + ": request fewer, or resize it");
    }
  }

  private @Nullable Transaction withoutSize(SharedQueueSnapshot line) {
    if (size != null && size.permits() != expectedPermits) {
      // The entry of a resized semaphore was deleted.
      return SemaphoreSize.create(keys.size(), size.permits(), expectedPermits);
    }
    checkFits(expectedPermits);
    if (line.own().mine() != null) {
      // A waiter was checked when it queued, and must be admitted even if the store is full.
      size = new SemaphoreSize(expectedPermits, expectedPermits, false, 0);
      return null;
    }
    Entry user = line.blocker() != null ? line.blocker() : line.own().before();
    String theirs = user == null ? null : user.headers().first(SharedKeys.PERMITS).orElse(null);
    if (theirs != null && !theirs.equals(Integer.toString(expectedPermits))) {
      throw mismatch(theirs);
    }
    return SemaphoreSize.createTemporary(keys.size(), expectedPermits);
  }

  private InvalidArgumentException mismatch(String permits) {
    return new InvalidArgumentException(
        keys
            + " has "
            + permits
            + " permits, not "
            + expectedPermits
            + ": use the same number everywhere, or resize it");
  }
}
