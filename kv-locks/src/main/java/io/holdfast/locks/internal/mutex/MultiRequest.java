package io.holdfast.locks.internal.mutex;

import io.holdfast.kv.Entry;
import io.holdfast.locks.MultiHold;
import io.holdfast.locks.MutexHandle;
import io.holdfast.locks.internal.hold.AcquireAttempt;
import io.holdfast.locks.internal.hold.Acquirer;
import io.holdfast.locks.internal.hold.Acquisition;
import io.holdfast.locks.internal.hold.AttemptListener;
import io.holdfast.locks.internal.hold.HeldLock;
import io.holdfast.locks.internal.hold.HoldRegistry;
import io.holdfast.locks.internal.hold.LeasedAttempt;
import io.holdfast.locks.internal.protocol.HolderText;
import io.holdfast.locks.internal.protocol.LockKeys;
import io.holdfast.locks.internal.protocol.Requester;
import io.holdfast.locks.internal.session.Session;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/**
 * A request for several mutexes, and those acquired so far. Confined to the session's mailbox until
 * the last grant, and then to the thread that completes the call.
 */
final class MultiRequest implements Acquisition.Request {
  private final HoldRegistry registry;
  private final List<LockKeys> locks;
  private final boolean queueing;
  private final Requester requester;

  private final List<HeldLock> taken = new ArrayList<>();

  private LockKeys waitedFor;

  /**
   * Creates a request.
   *
   * @param locks the mutexes, in acquisition order
   * @param queueing whether to wait for unavailable mutexes
   */
  MultiRequest(HoldRegistry registry, List<LockKeys> locks, boolean queueing, Requester requester) {
    this.registry = registry;
    this.locks = locks;
    this.queueing = queueing;
    this.requester = requester;
    this.waitedFor = locks.get(0);
  }

  /** Returns an acquirer that combines the last grant with the earlier ones. */
  Acquirer<MultiHold> acquirer() {
    return new Acquirer<>(registry, this::withTaken, MultiRequest::releaseUnclaimed);
  }

  private MultiHold withTaken(MutexHandle last) {
    taken.add((HeldLock) last);
    taken.forEach(held -> registry.threadHolds().addMultiLockPart(held, requester.id()));
    return HeldLocks.of(registry.session(), taken);
  }

  private static void releaseUnclaimed(MultiHold unclaimed) {
    var _ = unclaimed.releaseAsync();
  }

  List<LockKeys> locks() {
    return locks;
  }

  @Override
  public boolean queueing() {
    return queueing;
  }

  @Override
  public Requester requester() {
    return requester;
  }

  @Override
  public List<HeldLock> taken() {
    return taken;
  }

  /** Advances to the next mutex in acquisition order. */
  LockKeys next() {
    waitedFor = locks.get(taken.size());
    return waitedFor;
  }

  @Override
  public String name() {
    return names(", ");
  }

  @Override
  public String description() {
    return "multi-lock '" + names("', '") + "'";
  }

  private String names(String between) {
    return locks.stream().map(LockKeys::name).collect(Collectors.joining(between));
  }

  @Override
  public String blockedReason() {
    return "'" + waitedFor.name() + "' is held by another owner or has earlier waiters";
  }

  @Override
  public String blockedBy(Entry hold) {
    return "'" + LockKeys.name(hold.key()) + "' " + HolderText.blocked(hold);
  }

  @Override
  public AcquireAttempt attempt(Session session, AttemptListener ending) {
    return new LeasedAttempt(
        session, ending, lease -> new MultiAttempt(registry, lease, this, ending));
  }
}
