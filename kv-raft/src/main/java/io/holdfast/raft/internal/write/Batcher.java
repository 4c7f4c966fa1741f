package io.holdfast.raft.internal.write;

import io.holdfast.kv.HoldfastException;
import io.holdfast.kv.OverloadedException;
import io.holdfast.kv.UnavailableException;
import io.holdfast.kv.internal.engine.command.Command;
import io.holdfast.kv.internal.engine.command.Outcome;
import io.holdfast.kv.internal.engine.log.Sender;
import io.holdfast.kv.internal.logging.Log;
import io.holdfast.kv.time.Scheduler;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Implements group commit: commands collect in an open batch while the previous one is being
 * committed. A batch is then <em>sealed</em>, so that it takes no more commands, and dispatched: to
 * the log on a leader, or to the leader on a follower. On an idle log, the submitting thread does
 * that immediately. A leader with distant followers waits only until the previous batch is in its
 * own log. Keep-alives alone wait for a {@link KeepAliveHold}.
 *
 * <p>The dispatcher reports on each batch. {@link #committed} makes room for the next one, and with
 * distant followers so does {@link #stored}. {@link #applied} and {@link #failed} complete its
 * commands, and {@link #retry} returns it to the front of the queue because it was definitely not
 * written. These calls can race with a shutdown, so only the thread that {@linkplain #claim claims}
 * a batch completes it.
 *
 * <p>Commands wait for a leader until their {@link WaitLimit}. Commands from one thread keep their
 * order, except that renewals and releases pass a backlog, which {@link QueueDelay} keeps short. If
 * a command fails, so do its <em>dependents</em>: the later commands of its {@linkplain Sender
 * chain}.
 *
 * <p>Thread-safe. Batches are dispatched outside {@link #lock}, by one thread at a time, and
 * futures complete outside it too.
 */
final class Batcher {
  /** Takes sealed batches, one at a time and in order. */
  @FunctionalInterface
  interface Dispatcher {
    /** Dispatches a batch without blocking. If this throws, the outcome is treated as unknown. */
    void accept(Batch batch);
  }

  private static final Log logger = Log.of(Batcher.class);

  private final ReentrantLock lock = new ReentrantLock();
  private final Condition nonePending = lock.newCondition();
  private final BatchLimits limits;
  private final WaitLimit waitLimit;
  private final Dispatcher dispatcher;
  private final WriteGate gate;
  private final AdmissionControl admission;
  private final QueueDelay queueDelay;

  private final OpenBatch open = new OpenBatch();
  private final SealedBatches sealed;
  private final @Nullable CommitDelay delay;
  private final @Nullable KeepAliveHold hold;

  /** Whether a thread is in {@link #dispatchFrom}. It also takes the batches that become ready. */
  private boolean dispatching;

  /** See {@link #isStuck}. */
  private volatile boolean stuck;

  /**
   * Creates a batcher that holds keep-alives, unless {@code timer} is null.
   *
   * @param delaysCommits whether it also uses a {@link CommitDelay}
   * @param hasSpace called under the lock to check for disk space
   */
  Batcher(
      BatchLimits limits,
      WaitLimit waitLimit,
      @Nullable Scheduler timer,
      boolean delaysCommits,
      BooleanSupplier hasSpace,
      Dispatcher dispatcher) {
    this.limits = limits;
    this.waitLimit = waitLimit;
    this.dispatcher = dispatcher;
    Runnable onTimeout = () -> changeAndDispatch(() -> {});
    this.delay = timer == null || !delaysCommits ? null : new CommitDelay(timer, onTimeout);
    this.hold = timer == null ? null : new KeepAliveHold(timer, onTimeout);
    this.gate = new WriteGate(hasSpace);
    this.admission = new AdmissionControl(limits);
    this.sealed = new SealedBatches(limits.batchesUnderWay(), waitLimit.clock());
    this.queueDelay = new QueueDelay(limits);
  }

  /** Queues a command, or returns a failed future if it is rejected. */
  CompletableFuture<Outcome> submit(Command command) {
    return submit(Submission.of(command, waitLimit));
  }

  /** Queues a command whose encoded size is known. */
  CompletableFuture<Outcome> submit(Command command, long bytes, Sender sender) {
    return submit(Submission.of(command, bytes, sender, waitLimit));
  }

  private CompletableFuture<Outcome> submit(Submission offered) {
    Batch next = null;
    HoldfastException refusal;
    lock.lock();
    try {
      Submission submission = admission.withinShare(offered);
      refusal = admit(submission);
      if (refusal == null) {
        open.add(submission);
        if (hold != null) {
          hold.added(submission);
        }
        next = trySeal();
      } else {
        offered.sender().failed(refusal instanceof OverloadedException);
      }
    } finally {
      lock.unlock();
    }
    if (refusal != null) {
      offered.answer().completeExceptionally(refusal);
    }
    dispatchFrom(next);
    return offered.answer();
  }

  /**
   * Appends a periodic command to the end of the next batch. It is dropped if it cannot be accepted
   * or one is already queued.
   */
  void submitLast(Command command) {
    var submission = Submission.of(command, waitLimit);
    Batch next = null;
    lock.lock();
    try {
      boolean hasLeader = gate.term() != 0;
      if (hasLeader && !open.hasLast() && admit(submission) == null) {
        open.addLast(submission);
        next = trySeal();
      }
    } finally {
      lock.unlock();
    }
    dispatchFrom(next);
  }

  /**
   * Reserves capacity for a command and returns null, or returns why the command is rejected. A
   * full disk still accepts a <em>vital</em> command, such as a delete. A <em>reserved</em> one,
   * such as a renewal, is accepted despite a backlog.
   */
  private @Nullable HoldfastException admit(Submission submission) {
    HoldfastException rejection = gate.refusal(submission.isVital());
    if (rejection == null) {
      rejection = submission.sender().refusal();
    }
    if (rejection == null && !submission.isReserved() && open.fills(limits)) {
      long ahead = queueDelay.batchesAhead(submission, open.size(), open.bytes());
      rejection = queueDelay.refusal(ahead, sealed.oldestNanos());
    }
    return rejection != null ? rejection : admission.enter(submission);
  }

  /** Dispatches batches until the queue is empty or the in-flight limit is reached. */
  private void dispatchFrom(@Nullable Batch first) {
    for (Batch batch = first; batch != null; batch = sealNext()) {
      try {
        dispatch(batch);
      } catch (Error e) {
        stuck = true;
        throw e;
      }
    }
  }

  /**
   * Returns whether an error outside the {@link Dispatcher} has interrupted a dispatching thread,
   * after which no batch is dispatched.
   */
  boolean isStuck() {
    return stuck;
  }

  /** Dispatches a batch. An exception fails it and its dependents, but later batches go on. */
  private void dispatch(Batch batch) {
    try {
      dispatcher.accept(batch);
    } catch (RuntimeException | Error e) {
      logger.error("Could not dispatch a batch of {} commands", batch.size(), e);
      failed(batch, () -> Batch.unknown("dispatching it failed (" + e + ")", e));
    }
  }

  private @Nullable Batch sealNext() {
    try {
      lock.lock();
    } catch (Error e) {
      // Waiting for the lock needs memory.
      stuck = true;
      throw e;
    }
    try {
      dispatching = false;
      return trySeal();
    } finally {
      lock.unlock();
    }
  }

  /**
   * Seals the next batch if it may be dispatched now, or returns null. Call under the lock, and
   * pass the result to {@link #dispatchFrom} after unlocking.
   */
  private @Nullable Batch trySeal() {
    if (dispatching || open.isEmpty() || gate.term() == 0 || (sealed.isFull() && !mayOverlap())) {
      return null;
    }
    if (!open.fills(limits) && waitsForMore()) {
      return null;
    }
    endHold();
    dispatching = true;
    try {
      Batch batch = open.take(gate.term(), limits.batchCommands(), limits.batchBytes());
      sealed.add(batch);
      if (delay != null) {
        delay.sealed(batch);
      }
      return batch;
    } catch (Error e) {
      stuck = true;
      throw e;
    }
  }

  private boolean waitsForMore() {
    return (hold != null && hold.shouldWait(open))
        || (delay != null && delay.shouldWait(open.callers()));
  }

  private void endHold() {
    if (hold != null) {
      hold.end();
    }
  }

  /**
   * Returns whether a batch may follow those that are still uncommitted. A leader that may be cut
   * off keeps its commands instead, so that their outcome stays known.
   */
  private boolean mayOverlap() {
    return sealed.mayOverlap(open, gate.term(), limits)
        && !queueDelay.isStalled(sealed.oldestNanos());
  }

  /** Marks a batch as stored in this leader's own log, so that the next one cannot overtake it. */
  void stored(Batch batch) {
    changeAndDispatch(() -> {
      sealed.stored(batch);
      if (delay != null && open.callers() > 0 && mayOverlap()) {
        delay.overlapped(batch, open.callers());
      }
    });
  }

  private void notifyDelay(Batch batch) {
    if (delay != null) {
      delay.finished(batch, open.callers());
    }
  }

  /** Marks a batch as committed, so that the next one can be dispatched. */
  void committed(Batch batch) {
    makeRoomForNext(batch);
  }

  private void makeRoomForNext(Batch batch) {
    changeAndDispatch(() -> {
      notifyDelay(batch);
      sealed.releaseSlot(batch).ifPresent(queueDelay::committed);
    });
  }

  /** Completes the commands of an applied batch. */
  void applied(Batch batch, List<Outcome> outcomes) {
    if (claim(batch)) {
      batch.complete(outcomes);
    }
  }

  /** Fails a batch. {@code cause} creates one exception per caller. */
  void failed(Batch batch, Supplier<? extends HoldfastException> cause) {
    boolean first;
    Batch dependent;
    lock.lock();
    try {
      first = claim(batch);
      dependent = takeDependent(first ? batch : Batch.EMPTY);
    } finally {
      lock.unlock();
    }
    if (first) {
      batch.fail(cause);
    }
    dependent.failDependent();
    makeRoomForNext(batch);
  }

  /**
   * Fails the commands of a rejected batch that a full disk does not accept.
   *
   * @return the other commands to resend, or null if the batch has failed entirely
   */
  @Nullable Batch refuseGrowth(Batch batch, Supplier<? extends HoldfastException> cause) {
    Set<Submission> refused = batch.refusedByAFullDisk();
    Batch vital = batch.only(each -> !refused.contains(each));
    Batch growing = batch.only(refused::contains);
    Batch dependent =
        vital.size() == 0 || growing.size() == 0 ? null : removeFromBatch(batch, vital, growing);
    if (dependent == null) {
      failed(batch, cause);
      return null;
    }
    growing.fail(cause);
    dependent.failDependent();
    return vital;
  }

  /**
   * Reduces a batch to {@code kept}. Returns what depends on {@code removed}, or null if the batch
   * has completed.
   */
  private @Nullable Batch removeFromBatch(Batch batch, Batch kept, Batch removed) {
    lock.lock();
    try {
      if (!sealed.replace(batch, kept)) {
        return null;
      }
      freeCapacity(removed);
      return takeDependent(removed);
    } finally {
      lock.unlock();
    }
  }

  /**
   * Breaks the chains of failed commands, and removes their dependents from the queue. The failed
   * commands must precede all queued ones.
   */
  private Batch takeDependent(Batch failed) {
    Batch dependent = open.takeDependent(failed);
    freeCapacity(dependent);
    return dependent;
  }

  /**
   * Returns a definitely unwritten batch to the front of the queue, or fails it if the batcher is
   * paused or stopped. Also fails overdue commands.
   */
  void retry(Batch batch) {
    Batch next;
    UnavailableException blockedReason = null;
    Batch dependent = Batch.EMPTY;
    Runnable overdue;
    lock.lock();
    try {
      if (sealed.claim(batch)) {
        blockedReason = gate.blockedReason();
        if (blockedReason == null) {
          open.addFirst(batch.submissions());
          dependent = takeDependent(sealed.behindFailures(batch));
        } else {
          freeCapacity(batch);
          dependent = takeDependent(batch);
        }
      }
      sealed.releaseSlot(batch);
      overdue = takeOverdue();
      next = trySeal();
    } finally {
      lock.unlock();
    }
    if (blockedReason != null) {
      batch.failUnwritten(blockedReason);
    }
    dependent.failDependent();
    overdue.run();
    dispatchFrom(next);
  }

  /**
   * Fails the commands whose {@link WaitLimit} has passed, and sheds those that a backlog would
   * delay too long. Call on every tick.
   */
  void expireOverdue() {
    Runnable overdue;
    Batch shed = null;
    lock.lock();
    try {
      overdue = takeOverdue();
      if (gate.term() != 0 && open.fills(limits)) {
        shed = open.takeLate(queueDelay, waitLimit);
        freeCapacity(shed);
        shed.breakChains(true);
      }
    } finally {
      lock.unlock();
    }
    if (shed != null) {
      shed.fail(QueueDelay::overloaded);
    }
    overdue.run();
  }

  /** Removes the overdue commands, and returns a task that fails them. */
  private Runnable takeOverdue() {
    Batch overdue = open.takeOverdue(waitLimit);
    freeCapacity(overdue);
    Batch dependent = takeDependent(overdue);
    return () -> {
      overdue.failOverdue();
      dependent.failDependent();
    };
  }

  /** Returns true for the first caller only, which must complete the batch. */
  private boolean claim(Batch batch) {
    lock.lock();
    try {
      boolean first = sealed.claim(batch);
      if (first) {
        notifyDelay(batch);
        freeCapacity(batch);
      }
      return first;
    } finally {
      lock.unlock();
    }
  }

  private void freeCapacity(Batch batch) {
    admission.leave(batch);
    if (admission.isEmpty()) {
      nonePending.signalAll();
    }
  }

  /** Returns the number of pending commands. */
  int waiting() {
    lock.lock();
    try {
      return admission.commands();
    } finally {
      lock.unlock();
    }
  }

  /** Returns the reason an ordinary write would be rejected now, or null. */
  @Nullable HoldfastException refusal() {
    lock.lock();
    try {
      HoldfastException rejection = gate.refusal(false);
      return rejection != null ? rejection : gate.leaderless();
    } finally {
      lock.unlock();
    }
  }

  /** Returns the reason a write would be rejected, ignoring leadership, or null. */
  @Nullable HoldfastException refusal(boolean vital) {
    lock.lock();
    try {
      return gate.refusal(vital);
    } finally {
      lock.unlock();
    }
  }

  /**
   * Starts dispatching batches, because the leader of {@code newTerm} is known: this node or
   * another.
   */
  void dispatchIn(long newTerm) {
    changeAndDispatch(() -> gate.setTerm(newTerm));
  }

  /** Keeps commands queued until the next {@link #dispatchIn}, because no leader is known. */
  void holdUntilLeader() {
    changeAndDispatch(gate::clearTerm);
  }

  /**
   * Fails pending commands and rejects new ones until {@link #resume}, because the disk is full.
   */
  void pause(UnavailableException cause) {
    claimAll(() -> gate.pause(cause), cause).run();
  }

  /** Ends a {@link #pause}. */
  void resume() {
    changeAndDispatch(gate::resume);
  }

  /**
   * Permanently stops accepting and acknowledging commands, keeping the first cause. Returns a task
   * that fails the pending ones.
   */
  Runnable stop(UnavailableException cause) {
    return claimAll(() -> gate.end(cause), cause);
  }

  /**
   * Stops accepting commands and waits up to {@code atMost} for pending ones. Keeps the first
   * cause.
   */
  void drain(UnavailableException cause, Duration atMost) throws InterruptedException {
    changeAndDispatch(this::endHold);
    lock.lock();
    try {
      gate.end(cause);
      long left = atMost.toNanos();
      while (!admission.isEmpty() && left > 0) {
        left = nonePending.awaitNanos(left);
      }
    } finally {
      lock.unlock();
    }
  }

  /** Applies a change under the lock, then dispatches any batch that it unblocked. */
  private void changeAndDispatch(Runnable change) {
    Batch next;
    lock.lock();
    try {
      change.run();
      next = trySeal();
    } finally {
      lock.unlock();
    }
    dispatchFrom(next);
  }

  /**
   * Applies a change and claims all commands. Returns a task that fails the queued ones as
   * unavailable, and the dispatched ones as indeterminate.
   */
  private Runnable claimAll(Runnable change, UnavailableException cause) {
    Batch waiting;
    List<Batch> dispatched;
    lock.lock();
    try {
      change.run();
      waiting = takeAllOpen();
      dispatched = sealed.claimAll();
      dispatched.forEach(this::freeCapacity);
      dispatched.forEach(batch -> batch.breakChains(false));
      waiting.breakChains(false);
    } finally {
      lock.unlock();
    }
    return () -> {
      waiting.failUnwritten(cause);
      dispatched.forEach(batch -> batch.failUnknown(cause));
    };
  }

  private Batch takeAllOpen() {
    Batch all = open.take(gate.term(), Integer.MAX_VALUE, Long.MAX_VALUE);
    freeCapacity(all);
    return all;
  }
}
