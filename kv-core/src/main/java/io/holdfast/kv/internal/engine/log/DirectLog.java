package io.holdfast.kv.internal.engine.log;

import io.holdfast.kv.Capabilities.Durability;
import io.holdfast.kv.IndeterminateException;
import io.holdfast.kv.OverloadedException;
import io.holdfast.kv.StoreClosedException;
import io.holdfast.kv.UnavailableException;
import io.holdfast.kv.internal.engine.command.Command;
import io.holdfast.kv.internal.engine.command.EntryHeader;
import io.holdfast.kv.internal.engine.command.LeaseTime;
import io.holdfast.kv.internal.engine.command.Outcome;
import io.holdfast.kv.internal.logging.Log;
import io.holdfast.kv.time.Scheduler;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A non-persistent, single-process log that applies each command as its own entry. Thread-safe.
 *
 * <p>The state, clock and non-volatile fields are accessed only in {@link Combiner} tasks, which
 * run serially on callers' threads and act as the apply thread. Futures complete in those tasks.
 */
public final class DirectLog implements CommandLog {
  /** The maximum number of pending commands; further ones are rejected (guarantee G35). */
  public static final int MAX_WAITING = 65_536;

  private static final long TERM = 1;

  private static final Log log = Log.of(DirectLog.class);

  private final Consumer<Throwable> onFatal;
  private final AtomicBoolean reported = new AtomicBoolean();
  private final Combiner applying;
  private final AppliedState state;
  private final LogClock clock;

  private long index;
  private boolean stopped;
  private volatile @Nullable Throwable fatal;

  private volatile boolean closed;
  private volatile long leaseNanos;
  private volatile Scheduler.Cancellation timer = () -> {};

  private DirectLog(AppliedState state, Scheduler scheduler, Consumer<Throwable> onFatal) {
    this.onFatal = onFatal;
    this.applying = new Combiner(scheduler);
    this.state = state;
    this.clock = new LogClock(scheduler.clock(), ClockPolicy.LONGEST_STEP);
    this.index = state.appliedIndex();
    clock.resume(state.wallTime(), state.leaseTime());
    leaseNanos = state.leaseTime().nanos();
  }

  /**
   * Opens a log that takes ownership of {@code state} and continues from its last applied entry.
   *
   * @param scheduler runs expiry ticks and long backlogs; the caller closes it after the log
   */
  public static DirectLog open(AppliedState state, Scheduler scheduler) {
    return open(state, scheduler, failure -> {});
  }

  /** Opens a log that calls {@code onFatal} on the scheduler after a failure has stopped it. */
  public static DirectLog open(
      AppliedState state, Scheduler scheduler, Consumer<Throwable> onFatal) {
    var opened = new DirectLog(state, scheduler, onFatal);
    opened.timer = scheduler.repeat(ClockPolicy.TICK, opened::onTimer);
    return opened;
  }

  @Override
  public CompletableFuture<Outcome> submit(Command command) {
    if (applying.waiting() >= MAX_WAITING) {
      return CompletableFuture.failedFuture(
          new OverloadedException(
              MAX_WAITING + " commands are already pending, which is the limit: try again later",
              MAX_WAITING));
    }
    var result = new CompletableFuture<Outcome>();
    applying.run(() -> apply(command, result));
    return result;
  }

  @Override
  public CompletableFuture<Void> readBarrier() {
    // Commands are applied before they are acknowledged, so there is nothing to wait for.
    return closed
        ? CompletableFuture.failedFuture(stopFailure())
        : CompletableFuture.completedFuture(null);
  }

  @Override
  public boolean isFresh() {
    return !closed;
  }

  @Override
  public <T> CompletableFuture<T> atOneRevision(Supplier<T> look) {
    var result = new CompletableFuture<T>();
    applying.run(() -> {
      if (stopped) {
        result.completeExceptionally(stopFailure());
        return;
      }
      T seen;
      try {
        seen = look.get();
      } catch (RuntimeException | Error e) {
        result.completeExceptionally(e);
        return;
      }
      result.complete(seen);
    });
    return result;
  }

  @Override
  public LeaseTime leaseNow() {
    return new LeaseTime(leaseNanos);
  }

  @Override
  public Durability durability() {
    return Durability.MEMORY;
  }

  /**
   * Commands submitted before this call are applied; later ones fail with {@link
   * UnavailableException}.
   */
  @Override
  public void close() {
    closed = true;
    timer.cancel();
    applying.run(() -> stopped = true);
  }

  private void apply(Command command, CompletableFuture<Outcome> result) {
    if (stopped) {
      result.completeExceptionally(stopFailure());
      return;
    }
    Outcome outcome;
    try {
      outcome = applyAsEntry(command, stamp());
    } catch (RuntimeException | Error broken) {
      stopAfter(command, broken);
      result.completeExceptionally(
          new IndeterminateException(
              "applying " + command + " failed; the store has stopped", broken));
      return;
    }
    result.complete(outcome);
  }

  private Outcome applyAsEntry(Command command, LogClock.Stamp now) {
    var header = new EntryHeader(++index, TERM, now.wall(), now.lease());
    return state.apply(header, List.of(now.dated(command))).get(0);
  }

  private LogClock.Stamp stamp() {
    var now = clock.stamp();
    leaseNanos = now.lease().nanos();
    return now;
  }

  private void onTimer() {
    Throwable failure = fatal;
    if (failure == null) {
      applying.run(this::tick);
    } else if (reported.compareAndSet(false, true)) {
      try {
        onFatal.accept(failure);
      } catch (OutOfMemoryError stillFull) {
        reported.set(false);
      }
    }
  }

  private void tick() {
    if (stopped) {
      return;
    }
    LeaseTime lease = clock.tick();
    leaseNanos = lease.nanos();
    if (state.nextDeadline().compareTo(lease) <= 0) {
      var now = stamp();
      var expiry = Command.Expire.in(TERM);
      LeaseTime before = state.nextDeadline();
      Outcome outcome;
      try {
        outcome = applyAsEntry(expiry, now);
      } catch (RuntimeException | Error broken) {
        stopAfter(expiry, broken);
        return;
      }
      if (outcome instanceof Outcome.Advanced advanced
          && advanced.leavesMoreDue(before, state.nextDeadline(), now.lease())) {
        // Continue after the commands already queued.
        applying.run(this::tick);
      }
    }
  }

  /** Stops all reads and writes, because the state may be partially updated. */
  private void stopAfter(Command command, Throwable broken) {
    // Before anything that needs memory.
    fatal = broken;
    stopped = true;
    closed = true;
    log.error("Applying {} as entry {} failed; stopping the store", command, index, broken);
  }

  /** Each caller gets a new exception, because blocking calls attach their stack traces to it. */
  private StoreClosedException stopFailure() {
    Throwable cause = fatal;
    return cause == null
        ? new StoreClosedException("the store is closed: open a new one")
        : new StoreClosedException(
            "the store has stopped: applying an earlier command failed", cause);
  }
}
