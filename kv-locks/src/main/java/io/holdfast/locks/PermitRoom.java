package io.holdfast.locks;

import io.holdfast.kv.Condition;
import io.holdfast.kv.Entry;
import io.holdfast.kv.InvalidArgumentException;
import io.holdfast.kv.Operation;
import io.holdfast.kv.Transaction;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Admits holders to a semaphore. Validates the caller's permit count once, and then follows
 * resizes. Confined to the session's mailbox.
 */
final class PermitRoom implements Room {
  /** On holds and tickets: the number their caller named. It outlasts a temporary size entry. */
  private static final String PERMITS = "Semaphore-Permits";

  private final SharedKeys keys;
  private final int told;
  private @Nullable SemaphoreSize size;

  PermitRoom(SharedKeys keys, int told) {
    this.keys = keys;
    this.told = told;
  }

  @Override
  public boolean isKnown() {
    return size != null && size.revision() > 0;
  }

  @Override
  public String obstacle() {
    return "no permit was free, or there are earlier waiters";
  }

  @Override
  public List<Condition> conditions() {
    var known = known();
    return List.of(
        known.revision() == 0
            ? new Condition.KeyAbsent(keys.size())
            : new Condition.KeyAt(keys.size(), known.revision()),
        new Condition.FewerUnder(keys.held(), known.permits()));
  }

  @Override
  public List<String> blockers() {
    return List.of(keys.held());
  }

  @Override
  public boolean admits(long holders) {
    return holders < known().permits();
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
        put.headers().plus(PERMITS, Integer.toString(told)),
        put.ttl(),
        put.owner(),
        put.rollup());
  }

  private SemaphoreSize known() {
    return Objects.requireNonNull(size, "the semaphore size has not been read");
  }

  @Override
  public @Nullable Transaction learn(SharedLine line) {
    Entry found = line.size();
    if (found == null) {
      return withoutSize(line);
    }
    var said = SemaphoreSize.of(found);
    // A temporary entry is not the result of a resize, so there is no change to follow.
    if ((size == null || found.ttl().isFinite()) && !said.isCalled(told)) {
      throw mismatch(Integer.toString(said.permits()));
    }
    size = said;
    return null;
  }

  private @Nullable Transaction withoutSize(SharedLine line) {
    if (size != null && size.permits() != told) {
      // The entry of a resized semaphore was deleted.
      return SemaphoreSize.create(keys.size(), size.permits(), told);
    }
    if (line.own().mine() != null) {
      // A waiter was checked when it queued, and must be admitted even if the store is full.
      size = new SemaphoreSize(told, told, false, 0);
      return null;
    }
    Entry user = line.blocker() != null ? line.blocker() : line.own().before();
    String theirs = user == null ? null : user.headers().first(PERMITS).orElse(null);
    if (theirs != null && !theirs.equals(Integer.toString(told))) {
      throw mismatch(theirs);
    }
    return SemaphoreSize.createTemporary(keys.size(), told);
  }

  private InvalidArgumentException mismatch(String permits) {
    return new InvalidArgumentException(
        keys
            + " has "
            + permits
            + " permits, not "
            + told
            + ": use the same number everywhere, or resize it");
  }
}
