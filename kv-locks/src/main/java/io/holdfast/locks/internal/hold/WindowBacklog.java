package io.holdfast.locks.internal.hold;

import io.holdfast.kv.internal.FairLimiter;
import io.holdfast.locks.internal.flow.Patience;
import io.holdfast.locks.internal.flow.RequestWindows;
import io.holdfast.locks.internal.session.Session;
import java.time.Duration;

/**
 * Bounds the wait for the mailbox and the acquire window when callers of many locks arrive faster
 * than the store answers. Times are in nanoseconds. Thread-safe, so that the excess is refused on
 * the calling thread and never delays the replies in the mailbox.
 */
final class WindowBacklog {
  /** A backlog that is younger than this is a burst, and a shorter wait is never refused. */
  private static final long TOLERANCE = Duration.ofMillis(100).toNanos();

  /** A backlog that refusals keep short does not end in the moments when it is empty. */
  private static final long MEMORY = Duration.ofSeconds(1).toNanos();

  private final Session session;
  private Patience patience = new Patience();

  /** The average time that an attempt occupies the window: one or two round trips. */
  private long latency;

  private int inMailbox;
  private boolean backlogged;
  private long backloggedSince;
  private long backloggedUntil;

  WindowBacklog(Session session) {
    this.session = session;
  }

  /** Records how long an attempt occupied the window. */
  synchronized void occupied(long time) {
    latency = latency == 0 ? time : latency + (time - latency) / 16;
  }

  /** Records that a caller cancelled before the store had answered it. */
  synchronized void cancelled(long timeout, long age) {
    if (backlogged) {
      patience.cancelled(timeout, age);
    }
  }

  /**
   * Counts a call that is about to enter the mailbox. Returns false instead if it would spend more
   * than half of its time waiting for the window and the first reply.
   */
  synchronized boolean tryEnter(String lock, long timeout, long now) {
    FairLimiter window = session.windows.acquires();
    int locks = window.waitingKeys();
    if (locks == 0 && inMailbox < RequestWindows.MAX_ACQUIRES) {
      backlogged &= now - backloggedUntil < 0;
    } else if (!backlogged) {
      backlogged = true;
      backloggedSince = now;
      backloggedUntil = now;
      patience = new Patience();
    } else if (now - backloggedSince > Math.max(TOLERANCE, patience.of(timeout) / 4)) {
      // A burst inflates the latency, so only a lasting backlog is predicted. The locks take turns.
      double ahead = inMailbox + (window.waiting(lock) + 1.0) * locks;
      double wait = (ahead / RequestWindows.MAX_ACQUIRES + 1) * latency;
      if (wait > Math.max(TOLERANCE, patience.of(timeout) / 2)) {
        backloggedUntil = now + MEMORY;
        return false;
      }
    }
    inMailbox++;
    return true;
  }

  /** Records that the mailbox has taken up a call. */
  synchronized void begun() {
    inMailbox--;
  }
}
