package io.holdfast.locks.internal.shared;

import io.holdfast.kv.Condition;
import io.holdfast.kv.Entry;
import io.holdfast.kv.InvalidArgumentException;
import io.holdfast.kv.Operation;
import io.holdfast.kv.Transaction;
import io.holdfast.locks.internal.protocol.SharedKeys;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * Admits holders to a semaphore. Validates the caller's permit count once, and then follows
 * resizes. Confined to the session's mailbox.
 */
final class SemaphoreAdmission implements AdmissionRule {
  private final SharedKeys keys;
  private final int expectedPermits;
  private final int permits;

  /** Whether callers may specify different numbers, each of which then limits only its caller. */
  private final boolean independent;

  /** Shared by the rules of one semaphore object, so that they all follow a resize. */
  private final AtomicReference<@Nullable SemaphoreSize> lastSize;

  /** Creates the rule for holds of one permit. */
  SemaphoreAdmission(SharedKeys keys, int expectedPermits, boolean independent) {
    this(keys, expectedPermits, independent, 1, new AtomicReference<>());
  }

  private SemaphoreAdmission(
      SharedKeys keys,
      int expectedPermits,
      boolean independent,
      int permits,
      AtomicReference<@Nullable SemaphoreSize> lastSize) {
    this.keys = keys;
    this.expectedPermits = expectedPermits;
    this.independent = independent;
    this.permits = permits;
    this.lastSize = lastSize;
  }

  /** Returns the rule for holds of {@code count} permits each. */
  SemaphoreAdmission withPermits(int count) {
    return new SemaphoreAdmission(keys, expectedPermits, independent, count, lastSize);
  }

  @Override
  public Object kind() {
    return List.of(expectedPermits, independent, permits);
  }

  @Override
  public boolean isKnown() {
    SemaphoreSize size = lastSize.get();
    return size != null && (independent || size.revision() > 0) && size.permits() >= permits;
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
    if (independent) {
      // Other callers would compare their numbers with the label.
      return put;
    }
    return new Operation.Put(
        put.key(),
        put.value(),
        put.headers().plus(SharedKeys.PERMITS, Integer.toString(expectedPermits)),
        put.ttl(),
        put.owner(),
        put.rollup());
  }

  private SemaphoreSize known() {
    return Objects.requireNonNull(lastSize.get(), "the semaphore size has not been read");
  }

  @Override
  public @Nullable Transaction update(SharedQueueSnapshot line) {
    Entry found = line.size();
    if (found == null) {
      return withoutSize(line);
    }
    var stored = SemaphoreSize.of(found);
    // A temporary entry is not the result of a resize, so there is no change to follow.
    boolean temporary = found.ttl().isFinite();
    if (independent) {
      return use(temporary ? ownSize(stored.revision()) : stored);
    }
    if (stored.isCalled(expectedPermits) || (lastSize.get() != null && !temporary)) {
      return use(stored);
    }
    if (temporary && user(line) == null && line.own().mine() == null) {
      return stored.replaceUnused(keys, expectedPermits);
    }
    throw mismatch(Integer.toString(stored.permits()));
  }

  private SemaphoreSize ownSize(long revision) {
    return new SemaphoreSize(expectedPermits, expectedPermits, false, revision);
  }

  private @Nullable Transaction use(SemaphoreSize size) {
    lastSize.set(size);
    checkFits(size.permits());
    return null;
  }

  /** Returns the entry of a holder or of another waiter, or null. */
  private static @Nullable Entry user(SharedQueueSnapshot line) {
    return line.blocker() != null ? line.blocker() : line.own().before();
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
    SemaphoreSize size = lastSize.get();
    if (size != null && size.permits() != expectedPermits) {
      // The entry of a resized semaphore was deleted.
      return SemaphoreSize.create(keys.size(), size.permits(), expectedPermits);
    }
    // A waiter was checked when it queued, and must be admitted even if the store is full.
    if (independent || line.own().mine() != null) {
      return use(ownSize(0));
    }
    checkFits(expectedPermits);
    Entry user = user(line);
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
            + ": use the same number everywhere, resize it, or call allowingOtherSizes()");
  }
}
