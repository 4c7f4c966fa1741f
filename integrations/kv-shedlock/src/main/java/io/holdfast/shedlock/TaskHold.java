package io.holdfast.shedlock;

import io.holdfast.kv.FencingToken;
import io.holdfast.kv.StoreClosedException;
import io.holdfast.kv.Waiting;
import io.holdfast.kv.internal.Closing;
import io.holdfast.kv.internal.logging.Log;
import io.holdfast.kv.internal.time.Backoff;
import io.holdfast.locks.HoldState;
import io.holdfast.locks.LockLostException;
import io.holdfast.locks.LocksOptions;
import io.holdfast.locks.MutexHandle;
import io.holdfast.locks.internal.hold.HoldWork;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/**
 * One task's hold on a lock, across all extensions: a mutex, and a {@link TaskKey}. The key lasts
 * for {@code lockAtMostFor}, and the unlock shortens it to the rest of {@code lockAtLeastFor}. With
 * a takeover after the lease, it only ever lasts for {@code lockAtLeastFor}.
 *
 * <p>Thread-safe: mutable state is in the handle, the key, the time limit and volatile fields.
 */
final class TaskHold {
  private static final Log log = Log.of(TaskHold.class);

  private static final Duration MIN_BACKOFF = Duration.ofMillis(500);
  private static final Duration MAX_BACKOFF = Duration.ofSeconds(10);

  /** What the tasks of one provider share, and by which it recognizes them. */
  static final class Context {
    final TaskKeys keys;
    final LocksOptions options;
    final boolean takeoverAfterLease;

    Context(TaskKeys keys, LocksOptions options, boolean takeoverAfterLease) {
      this.keys = keys;
      this.options = options;
      this.takeoverAfterLease = takeoverAfterLease;
    }
  }

  private final Context context;
  private final MutexHandle held;
  private final TimeLimit limit;

  /** Null until it is needed. */
  private volatile @Nullable TaskKey key;

  private volatile long minimumEndNanos;
  private volatile long maximumEndNanos;
  private volatile boolean unlocked;

  private TaskHold(Context context, MutexHandle held, Duration maximum) {
    this.context = context;
    this.held = held;
    this.limit = TimeLimit.begin(context.options.scheduler(), maximum, this::timeUp);
  }

  /** Takes over a mutex. Unless the task may start, releases it and returns empty or throws. */
  static Optional<TaskHold> begin(
      Context context, MutexHandle held, Duration maximum, Duration minimum)
      throws InterruptedException {
    var hold = new TaskHold(context, held, maximum);
    boolean blocked = false;
    boolean begun = false;
    try {
      blocked = !hold.writeKey(maximum, minimum);
      if (blocked) {
        return Optional.empty();
      }
      HoldWork.of(held).begin();
      if (!held.held()) {
        // Another task may have run meanwhile, with a greater token.
        throw new LockLostException(held.name(), held.token(), held.state());
      }
      begun = true;
      return Optional.of(hold);
    } finally {
      if (!begun) {
        hold.abandon(!blocked);
      }
    }
  }

  private void abandon(boolean mayHaveKey) {
    limit.cancel();
    minimumEndNanos = nanos();
    if (mayHaveKey) {
      var _ = shortenKey(backoff());
    }
    held.close();
  }

  /** Starts both durations from now. Returns false if another task has the key. */
  private boolean writeKey(Duration maximum, Duration minimum) throws InterruptedException {
    minimumEndNanos = nanos() + minimum.toNanos();
    maximumEndNanos = nanos() + maximum.toNanos();
    Duration ttl = context.takeoverAfterLease ? minimum : maximum;
    TaskKey own = key;
    if (own == null) {
      if (!TaskKey.isPositive(ttl)) {
        return !context.keys.exists(name());
      }
      own = context.keys.open(held);
      key = own;
    }
    return Waiting.on(own.expireIn(ttl));
  }

  String name() {
    return held.name();
  }

  FencingToken token() {
    return held.token();
  }

  /** Returns whether the task has called unlock. Losing the lock does not count. */
  boolean unlocked() {
    return unlocked;
  }

  /** Restarts both durations from now. Returns false if the lock is no longer held. */
  boolean extend(Duration maximum, Duration minimum) throws InterruptedException {
    return !isTakenOver() && limit.restart(maximum) && writeKey(maximum, minimum) && !isTakenOver();
  }

  /** By default, the key keeps the task locked without the mutex. */
  private boolean isTakenOver() {
    return context.takeoverAfterLease && !held.held();
  }

  /** Lets the closing of {@code closing}'s provider release the lock, if it is from there. */
  void releaseOnClose(Context closing) {
    if (closing == context) {
      awaitShortKey();
      HoldWork.of(held).end();
    }
  }

  void unlock() {
    unlocked = true;
    limit.cancel();
    // First, because a drain ends with the mutex, and the store may then close.
    awaitShortKey();
    held.close();
  }

  private void awaitShortKey() {
    if (context.takeoverAfterLease) {
      return;
    }
    try {
      Closing.await(() -> shortenKey(backoff()), context.options.closeTimeout());
    } catch (TimeoutException | ExecutionException e) {
      log.warn(
          "Cannot unlock '{}'; it stays locked until a retry succeeds or lockAtMostFor ends: {}",
          name(),
          String.valueOf(e instanceof ExecutionException ? e.getCause() : e));
    }
  }

  /** Returns the first attempt. Retries continue in the background until the key has expired. */
  private CompletableFuture<Boolean> shortenKey(Backoff backoff) {
    TaskKey own = key;
    if (own == null) {
      return CompletableFuture.completedFuture(true);
    }
    return own.expireIn(Duration.ofNanos(minimumEndNanos - nanos()))
        .whenComplete((written, error) -> {
          if (error != null
              && !(Waiting.causeOf(error) instanceof StoreClosedException)
              && maximumEndNanos - nanos() > 0) {
            context.options.scheduler().schedule(backoff.next(), () -> retry(backoff));
          }
        });
  }

  private void retry(Backoff backoff) {
    var _ = shortenKey(backoff);
  }

  private Backoff backoff() {
    return new Backoff(MIN_BACKOFF, MAX_BACKOFF, context.options.random());
  }

  private long nanos() {
    return context.options.scheduler().clock().nanos();
  }

  /**
   * Releases the lock even if it is at risk, since a renewal could otherwise keep it held forever.
   */
  private void timeUp() {
    if (!context.takeoverAfterLease || !(held.state() instanceof HoldState.Lost)) {
      log.warn(
          "The task holding lock '{}' (token {}) exceeded lockAtMostFor; releasing the"
              + " lock, so another task may start",
          held.name(),
          held.token());
      var _ = held.releaseAsync();
    }
  }
}
