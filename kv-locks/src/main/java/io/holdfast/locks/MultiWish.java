package io.holdfast.locks;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/**
 * A request for several mutexes, and those acquired so far. Confined to the session's mailbox until
 * the last grant, and then to the thread that completes the call.
 */
final class MultiWish implements Acquisition.Wish {
  private final HoldRegistry registry;
  private final List<LockKeys> locks;
  private final boolean queueing;
  private final Asker asker;

  private final List<HeldLock> taken = new ArrayList<>();

  private LockKeys waitedFor;

  /**
   * Creates a request.
   *
   * @param locks the mutexes, in acquisition order
   * @param queueing whether to wait for unavailable mutexes
   */
  MultiWish(HoldRegistry registry, List<LockKeys> locks, boolean queueing, Asker asker) {
    this.registry = registry;
    this.locks = locks;
    this.queueing = queueing;
    this.asker = asker;
    this.waitedFor = locks.get(0);
  }

  /** Returns an acquirer that combines the last grant with the earlier ones. */
  Asking<MultiHold> asking() {
    return new Asking<>(registry, this::withTaken, MultiWish::giveBack);
  }

  private MultiHold withTaken(MutexHandle last) {
    taken.add((HeldLock) last);
    return HeldLocks.of(registry.session(), taken);
  }

  private static void giveBack(MultiHold unclaimed) {
    var unused = unclaimed.releaseAsync();
  }

  List<LockKeys> locks() {
    return locks;
  }

  boolean queueing() {
    return queueing;
  }

  Asker asker() {
    return asker;
  }

  List<HeldLock> taken() {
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
  public String what() {
    return "multi-lock '" + names("', '") + "'";
  }

  private String names(String between) {
    return locks.stream().map(LockKeys::name).collect(Collectors.joining(between));
  }

  @Override
  public String obstacle() {
    return "'" + waitedFor.name() + "' is held by another owner or has earlier waiters";
  }

  @Override
  public Pursuit attempt(Session session, AttemptEnding ending) {
    return new LeasedPursuit(
        session, ending, lease -> new MultiAttempt(registry, lease, this, ending));
  }
}
