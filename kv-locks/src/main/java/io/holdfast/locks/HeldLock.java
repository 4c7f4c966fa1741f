package io.holdfast.locks;

import io.holdfast.kv.Bytes;
import io.holdfast.kv.FencingToken;
import io.holdfast.kv.InvalidArgumentException;
import io.holdfast.kv.LeaseRef;
import io.holdfast.kv.Waiting;
import io.holdfast.kv.time.DurationText;
import io.holdfast.kv.time.Scheduler;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The handle of any granted lock or permit. State shared between threads is in {@link HoldPhase},
 * {@link LeaseTerm} and {@link StateCallbacks}; the rest is confined to the session's mailbox.
 */
final class HeldLock implements MutexHandle, LeaseListener, HoldRounds.Monitored {
  private static final Logger log = LoggerFactory.getLogger(HeldLock.class);

  private final HoldRegistry registry;
  private final Session session;
  private final Lease lease;
  private final HoldKeys keys;
  private final String attempt;
  private final FencingToken token;
  private final HoldSpan span;
  private final HoldPhase phase;
  private final StateCallbacks callbacks;
  private final HoldEntry entry;

  /** Completed in the mailbox, so dependent stages must not block. */
  private final CompletableFuture<ReleaseOutcome> released = new CompletableFuture<>();

  private final Assurance assurance;
  private LockListener.Span hold = LockListener.Span.NONE;
  private Scheduler.Cancellation end = () -> {};
  private volatile @Nullable LossRecord loss;

  private HeldLock(
      HoldRegistry registry, Granted granted, HoldTimes times, FencingToken token, long revision) {
    this.registry = registry;
    this.session = registry.session();
    this.lease = granted.lease();
    this.keys = granted.keys();
    this.token = token;
    this.span = new HoldSpan(session.clock, times);
    this.phase = new HoldPhase(lease.term(), span);
    this.callbacks = new StateCallbacks(keys.name(), session.scheduler, session::beside);
    this.attempt = granted.id();
    this.entry = granted.entry(token, revision, span);
    this.assurance = new Assurance(session, this, lease, span);
  }

  /** Creates and registers the handle of a grant, and starts tracking its lease. */
  static HeldLock begin(
      HoldRegistry registry, Granted granted, HoldTimes times, FencingToken token, long revision) {
    var held = new HeldLock(registry, granted, times, token, revision);
    registry.register(held);
    held.follow();
    return held;
  }

  private void follow() {
    hold = session.events.holding();
    // On plain NATS, each renewal already verifies ownership.
    if (!session.plain()) {
      lease.rounds().add(attempt, this);
    }
    lease.add(this);
    watchTime();
  }

  /** Ends the hold at its maximum hold time, if it has one. */
  private void watchTime() {
    Duration left = span.left();
    if (left == null) {
      return;
    }
    // The time may run out between the two clock reads.
    if (left.isZero() || isOver()) {
      timeUp();
    } else {
      end = session.after(left, this::watchTime);
    }
  }

  /** Notifies the holder, then releases the lock after the safety margin. */
  private void timeUp() {
    if (phase.now() instanceof HoldState.Lost lost && lost.reason() instanceof LossReason.TimeUp) {
      lost(lost.reason());
      session.after(lease.margin(), this::passOn);
    }
  }

  /** Releases the entry of a hold that has reached its maximum time. */
  private void passOn() {
    entry.giveBack(outcome -> {}, refused -> {});
  }

  @Override
  public String name() {
    return keys.name();
  }

  @Override
  public HoldKeys keys() {
    return keys;
  }

  LeaseRef owner() {
    return lease.ref();
  }

  /** Returns the time a holder has to stop after a loss that does not end its lease. */
  Duration margin() {
    return lease.margin();
  }

  @Override
  public FencingToken token() {
    return token;
  }

  @Override
  public boolean held() {
    return phase.held();
  }

  @Override
  public Duration safeFor() {
    return isOver() ? Duration.ZERO : span.atMost(lease.term().remaining());
  }

  @Override
  public Instant safeUntil() {
    // Read the wall clock first, so that a pause here makes the result earlier, not later.
    Instant now = session.clock.wallTime();
    return now.plus(safeFor());
  }

  @Override
  public HoldState state() {
    HoldState now = phase.now();
    return now instanceof HoldState.Held ? lease.alive(lease.term().remaining()) : now;
  }

  @Override
  public Optional<LossRecord> loss() {
    return Optional.ofNullable(loss);
  }

  @Override
  public void onLost(Consumer<LossReason> listener) {
    callbacks.onLost(session.context.around(listener));
  }

  @Override
  public void onState(Consumer<HoldState> listener) {
    callbacks.onState(session.context.around(listener));
  }

  @Override
  public CompletionStage<LossReason> lost() {
    return session.context.around(callbacks.lost());
  }

  @Override
  public CompletableFuture<Void> ensureAsync(Duration least) {
    if (least.compareTo(lease.full().dividedBy(2)) > 0) {
      throw new InvalidArgumentException(
          "lock '"
              + name()
              + "' cannot be ensured for "
              + DurationText.of(least)
              + ": a renewal gives "
              + DurationText.of(lease.full())
              + "; request at most half of that, or increase the lease TTL");
    }
    if (isOver()) {
      return CompletableFuture.failedFuture(notHeld());
    }
    CompletableFuture<Void> ensured = session.promises.make();
    session.post(() -> assurance.ensure(least, ensured));
    return session.context.around(ensured);
  }

  @Override
  public void ensure(Duration least) throws InterruptedException {
    Waiting.on(ensureAsync(least));
  }

  @Override
  public CompletableFuture<Void> showAsync(Bytes value) {
    if (isOver()) {
      return CompletableFuture.failedFuture(notHeld());
    }
    CompletableFuture<Void> shown = session.promises.make();
    session.post(
        () ->
            entry.show(
                value,
                () -> !isOver(),
                () -> answer(() -> shown.complete(null)),
                error ->
                    answer(() -> shown.completeExceptionally(error == null ? notHeld() : error))));
    return session.context.around(shown);
  }

  /** Returns whether the hold was released or lost. */
  boolean isOver() {
    return !(phase.now() instanceof HoldState.Held);
  }

  LockLostException notHeld() {
    return new LockLostException(name(), token, phase.now());
  }

  @Override
  public CompletableFuture<ReleaseOutcome> releaseAsync() {
    release(session::post);
    if (released.isDone()) {
      return released.copy();
    }
    // Complete outside the mailbox because dependent stages may block.
    var told = new CompletableFuture<ReleaseOutcome>();
    var unused =
        released.whenComplete(
            (outcome, refusal) ->
                answer(
                    () -> {
                      if (refusal == null) {
                        told.complete(outcome);
                      } else {
                        told.completeExceptionally(refusal);
                      }
                    }));
    return session.context.around(told);
  }

  @Override
  public CompletableFuture<ReleaseOutcome> releaseToAsync(LockStatus.Waiter next) {
    session.post(() -> entry.giveTo(next.lease()));
    return releaseAsync();
  }

  private void release(Executor mailbox) {
    HoldState before = phase.release();
    if (before == null) {
      callbacks.moved(new HoldState.Released());
      mailbox.execute(this::giveBack);
    } else if (before instanceof HoldState.Lost lost) {
      released.complete(ReleaseOutcome.LOST);
      if (lost.reason() instanceof LossReason.TimeUp) {
        mailbox.execute(() -> stopped(lost.reason()));
      }
    }
  }

  /** Releases without waiting for the margin, because the expired holder has stopped. */
  private void stopped(LossReason timeUp) {
    lost(timeUp);
    passOn();
  }

  /** Completes a pending release after closing the client has ended the lease. */
  void goneWithClient() {
    released.complete(ReleaseOutcome.RELEASED);
  }

  /** Releases a grant whose caller has already cancelled. */
  void releaseUnclaimed() {
    session.post(entry::withoutRest);
    release(session::post);
  }

  /** Adds a state listener without propagating the caller's context. */
  void tell(Consumer<HoldState> listener) {
    callbacks.onState(listener);
  }

  private void giveBack() {
    stopFollowing();
    assurance.lookAgain();
    entry.giveBack(
        outcome -> {
          registry.unregister(this);
          released.complete(outcome);
        },
        refused -> answer(() -> released.completeExceptionally(refused)));
  }

  /** Completes a future outside the mailboxes, because a listener may be waiting for it. */
  private void answer(Runnable completion) {
    session.beside(completion);
  }

  @Override
  public ReleaseOutcome release() throws InterruptedException {
    release(session::run);
    return Waiting.on(released);
  }

  @Override
  public void close() {
    release(session::run);
    awaitQuietly(released, name(), session.options.closeTimeout());
  }

  /** Waits at most {@code longest} for a release, and logs failures instead of throwing. */
  static void awaitQuietly(Future<ReleaseOutcome> released, String name, Duration longest) {
    try {
      released.get(longest.toNanos(), TimeUnit.NANOSECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } catch (TimeoutException e) {
      log.warn("Release of lock '{}' is not confirmed yet and continues in the background", name);
    } catch (ExecutionException e) {
      log.warn(
          "Release of lock '{}' was rejected and will be retried until its lease ends: {}",
          name,
          String.valueOf(e.getCause()));
    }
  }

  @Override
  public void confirmed() {
    callbacks.moved(new HoldState.Held());
    assurance.lookAgain();
  }

  @Override
  public void atRisk() {
    callbacks.moved(new HoldState.AtRisk(lease.term().remaining()));
  }

  @Override
  public void lost(LossReason reason) {
    stopFollowing();
    registry.unregisterLost(this);
    phase.lose(reason);
    // Notify once, with the first reason; another thread may have recorded one already.
    if (loss == null && phase.now() instanceof HoldState.Lost first) {
      tellLoss(first);
    }
    assurance.lookAgain();
  }

  private void tellLoss(HoldState.Lost how) {
    var record = lease.lossOf(name(), token, how.reason());
    loss = record;
    callbacks.moved(how);
    session.events.lost(how.reason());
    if (!(how.reason() instanceof LossReason.Closed)) {
      log.warn("{}", record);
    }
  }

  private void stopFollowing() {
    hold.end();
    if (!session.plain()) {
      lease.rounds().remove(attempt);
    }
    end.cancel();
    lease.remove(this);
  }
}
