package io.holdfast.locks.internal.barrier;

import io.holdfast.kv.Entry;
import io.holdfast.kv.HoldfastException;
import io.holdfast.kv.Listing;
import io.holdfast.kv.NotFoundException;
import io.holdfast.kv.UnavailableException;
import io.holdfast.kv.internal.FairLimiter;
import io.holdfast.kv.internal.time.Backoff;
import io.holdfast.locks.internal.flow.LocalQueues;
import io.holdfast.locks.internal.metrics.LockListener;
import io.holdfast.locks.internal.session.KeyWatcher;
import io.holdfast.locks.internal.session.Session;
import io.holdfast.locks.internal.session.WaitingCall;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** One {@code await} call on a latch. Confined to the session's mailbox. */
final class LatchWait extends WaitingCall<Boolean> {
  private final NamedLatch latch;
  private final Backoff backoff;
  private final KeyWatcher watcher;
  private @Nullable Throwable lastError;

  /**
   * Its place among the client's waiters for this latch, of which only the oldest watches the key.
   * Null until the latch was found closed.
   */
  private LocalQueues.@Nullable Place place;

  /** The permit of the acquire window for the next read. A read that was sent releases it. */
  private FairLimiter.@Nullable Permit permit;

  private boolean awaitingWindow;

  /** The revision of the last read, which found the latch closed. */
  private long closedRevision;

  /** The revision at which the latch was found open, or 0. The next waiter receives it. */
  private long openRevision;

  LatchWait(Session session, NamedLatch latch, Duration timeout) {
    super(session, timeout);
    this.latch = latch;
    this.backoff = session.backoff();
    this.watcher = new KeyWatcher(session, this::changed, this::refresh, this::refreshLater);
  }

  @Override
  protected void begin() {
    refresh();
  }

  private void refresh() {
    if (!over() && !awaitingWindow) {
      awaitingWindow = true;
      permit = session.windows.acquires().submit(latch.name(), this::read);
    }
  }

  private void read(FairLimiter.Permit admitted) {
    awaitingWindow = false;
    if (isOverdue() && wasFoundClosed()) {
      complete(false);
    }
    if (isUnwanted()) {
      admitted.release();
    } else {
      long sentNanos = session.clock.nanos();
      session.request(
          admitted,
          bucket -> bucket.entriesAsync(latch.key()),
          found -> decide(found, sentNanos),
          this::onRetry);
    }
  }

  /** Returns whether another call has found the latch closed since this one began. */
  private boolean wasFoundClosed() {
    return session.contention.since(latch.key(), startNanos);
  }

  private void refreshLater() {
    session.after(backoff.next(), this::refresh);
  }

  private void decide(Listing<Entry> found, long sentNanos) {
    lastError = null;
    try {
      if (LatchState.of(latch, found.items().isEmpty() ? null : found.items().get(0)).left() == 0) {
        opened(found.revision());
        return;
      }
      session.contention.record(latch.key(), sentNanos);
      if (isOverdue()) {
        complete(false);
      } else if (!over()) {
        waitFrom(found.revision());
      }
    } catch (HoldfastException otherLatch) {
      fail(otherLatch);
    }
  }

  private void waitFrom(long revision) {
    closedRevision = revision;
    if (place == null) {
      // Through the mailbox, since each waiter that ends activates the next.
      place =
          session.latchWaiters.joinLast(
              latch.key(), servedRevision -> session.run(() -> activate(servedRevision)));
    }
    if (place.isActive()) {
      watcher.waitFor(List.of(latch.key()), revision);
    }
  }

  /**
   * Takes over from the previous waiter, which found the latch open at {@code servedRevision}
   * unless 0.
   */
  private void activate(long servedRevision) {
    if (servedRevision > closedRevision) {
      opened(servedRevision);
    } else {
      refresh();
    }
  }

  private void opened(long revision) {
    openRevision = revision;
    complete(true);
  }

  private void changed(Entry entry) {
    if (LatchState.isOpen(entry)) {
      opened(entry.revision());
    }
  }

  private void onRetry(Throwable error) {
    lastError = error;
    if (Session.isRetryable(error) || error instanceof NotFoundException) {
      refreshLater();
    } else {
      fail(error);
    }
  }

  @Override
  protected void timedOut() {
    boolean closed = place != null || wasFoundClosed();
    if (!closed && lastError == null && awaitFirstReply()) {
      return;
    }
    var trouble =
        closed ? session.timeoutCause(lastError) : session.unansweredCause(lastError, elapsed());
    if (trouble == null) {
      complete(false);
    } else {
      fail(
          new UnavailableException(
              "it is not known whether " + latch + " is open: " + trouble.getMessage(), trouble));
    }
  }

  @Override
  protected void ended(LockListener.Outcome outcome) {
    watcher.end();
    if (awaitingWindow && permit != null) {
      permit.release();
    }
    if (place != null) {
      place.leave(openRevision);
    }
  }

  @Override
  protected String description() {
    return latch.toString();
  }
}
