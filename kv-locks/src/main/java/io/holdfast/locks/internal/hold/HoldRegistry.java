package io.holdfast.locks.internal.hold;

import io.holdfast.locks.LossReason;
import io.holdfast.locks.internal.session.Session;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** The active holds of one client. Modified only in the session's mailbox. */
public final class HoldRegistry {
  private final Session session;
  private final Set<HeldLock> holds = new LinkedHashSet<>();
  private final ThreadHolds threadHolds = new ThreadHolds();
  private final ReadWriteHolds readWriteHolds = new ReadWriteHolds();
  private final KeptLocks kept;
  private volatile Admission admission;
  private @Nullable Runnable onEmpty;

  public HoldRegistry(Session session) {
    this.session = session;
    this.kept = new KeptLocks(session);
    this.admission = new Admission(session);
  }

  public Admission admission() {
    return admission;
  }

  public Session session() {
    return session;
  }

  public KeptLocks kept() {
    return kept;
  }

  public ThreadHolds threadHolds() {
    return threadHolds;
  }

  public ReadWriteHolds readWriteHolds() {
    return readWriteHolds;
  }

  /** Returns a copy of the holds, oldest first. */
  public List<HeldLock> all() {
    return List.copyOf(holds);
  }

  /** Runs {@code action} after the last hold has ended. */
  public void whenEmpty(Runnable action) {
    onEmpty = action;
  }

  /**
   * Ends the client's leases and with them all holds. A lease with {@linkplain HoldWork running
   * work} stays in the store, so its other keys are removed one by one.
   *
   * @param closing the thread that has closed or drained the client
   */
  public CompletableFuture<Void> closeLeases(Thread closing) {
    var ending = new ArrayList<CompletableFuture<?>>();
    // First, so that no more work begins. This ends the leases only locally. A later mailbox task
    // deletes the leases, except those that are kept below.
    ending.add(session.close());
    holds.forEach(held -> held.work.assumeTaskUnlessAcquiredBy(closing));
    var working = new LinkedHashSet<>(holds);
    working.removeIf(held -> !held.work.isRunning());
    kept.keep(working);
    for (HeldLock held : all()) {
      if (held.lease().isKeptAfterClose() && !working.contains(held)) {
        ending.add(held.releaseFromKeptLease());
      }
    }
    // Only for tasks: the client of a leader, job or partition has already used up its time to
    // wait.
    if (working.stream().anyMatch(held -> held.work.isTask())) {
      ending.add(session.finishCleanups());
    }
    return CompletableFuture.allOf(ending.toArray(CompletableFuture<?>[]::new));
  }

  /** Ends all holds and forgets the backlog, after an error has ended the leases. */
  public void abortAll(LossReason reason) {
    all().forEach(held -> held.abort(reason));
    admission = new Admission(session);
  }

  void register(HeldLock held) {
    holds.add(held);
    readWriteHolds.add(held);
  }

  void unregister(HeldLock released) {
    if (removeLast(released) && onEmpty != null) {
      session.post(onEmpty);
    }
  }

  void unregisterLost(HeldLock lost) {
    if (removeLast(lost) && onEmpty != null) {
      // Ending the lease frees the lock, so first give the holder the safety margin to stop.
      session.after(session.margin, onEmpty);
    }
  }

  private boolean removeLast(HeldLock held) {
    readWriteHolds.remove(held);
    threadHolds.removeMultiLockPart(held);
    return holds.remove(held) && holds.isEmpty();
  }
}
