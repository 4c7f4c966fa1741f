package io.holdfast.locks.internal.session;

import io.holdfast.kv.UnavailableException;
import io.holdfast.kv.internal.text.DurationText;
import io.holdfast.kv.time.Clock;
import java.time.Duration;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Tracks whether the store is responding. A caller's timeout can expire before its request fails,
 * so the time since the last reply counts too. Written in the session's mailbox; any thread may
 * call {@link #reason}.
 */
final class StoreReachability {
  /**
   * After this time without a reply, a timeout is attributed to the store rather than to
   * contention.
   */
  private static final Duration REPLY_OVERDUE = Duration.ofSeconds(1);

  private final Clock clock;
  private int waiting;
  private volatile long sinceNanos;

  /** Whether a reply is outstanding. Written after {@link #sinceNanos}. */
  private volatile boolean awaitingReply;

  /** The error of the last request, or null if the store replied. */
  private volatile @Nullable Throwable lastError;

  StoreReachability(Clock clock) {
    this.clock = clock;
  }

  void onRequest() {
    waiting++;
    if (!awaitingReply) {
      sinceNanos = clock.nanos();
      awaitingReply = true;
    }
  }

  /** Records a reply. */
  void onReply() {
    waiting--;
    lastError = null;
    sinceNanos = clock.nanos();
    awaitingReply = waiting > 0;
  }

  /** Records a request that failed without a reply. */
  void onFailure(Throwable error) {
    waiting--;
    lastError = error;
  }

  /** Returns an error if a reply is overdue, or null. */
  @Nullable Throwable overdueError() {
    if (!awaitingReply) {
      return null;
    }
    var silent = Duration.ofNanos(clock.nanos() - sinceNanos);
    return silent.compareTo(REPLY_OVERDUE) >= 0
        ? new UnavailableException("the store has not answered for " + DurationText.display(silent))
        : null;
  }

  /** Returns why the store is unreachable, or empty if it responds. */
  Optional<Throwable> reason() {
    Throwable error = lastError;
    return Optional.ofNullable(error == null ? overdueError() : error);
  }
}
