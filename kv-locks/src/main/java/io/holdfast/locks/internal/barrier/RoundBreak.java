package io.holdfast.locks.internal.barrier;

import io.holdfast.kv.Transaction;
import io.holdfast.kv.internal.FairLimiter;
import io.holdfast.kv.internal.time.Backoff;
import io.holdfast.locks.CyclicBarrier;
import io.holdfast.locks.internal.flow.RequestWindows;
import io.holdfast.locks.internal.session.Session;

/**
 * Breaks the round for a caller that left before it arrived, so that the others do not wait for it.
 * It needs no lease, and retries for at most one lease TTL. Confined to the session's mailbox.
 */
final class RoundBreak {
  /** The revision of a caller that has not read the round. */
  static final long UNREAD = Long.MAX_VALUE;

  private final Session session;
  private final NamedBarrier barrier;
  private final String why;
  private final Backoff backoff;
  private final long began;

  /** A round that began after this revision is spared: the caller may have joined it again. */
  private long revision;

  RoundBreak(Session session, NamedBarrier barrier, String why, long revision) {
    this.session = session;
    this.barrier = barrier;
    this.why = why;
    this.revision = revision;
    this.backoff = session.backoff();
    this.began = session.clock.nanos();
  }

  void start() {
    FairLimiter window = session.windows.acquires();
    // In a flood of callers that leave, the waiters are left to their timeouts.
    if (window.waiting(barrier) < CyclicBarrier.MAX_PARTIES
        && window.waitingKeys() < RequestWindows.MAX_ACQUIRES) {
      var _ = window.submit(barrier, this::read);
    }
  }

  private void read(FairLimiter.Permit permit) {
    var ranges = BarrierRound.ranges(barrier, barrier.round(), 0, true);
    session.request(
        permit,
        bucket -> bucket.rangesAsync(ranges),
        found -> decide(BarrierRound.of(barrier, found)),
        this::failed);
  }

  private void decide(BarrierRound round) {
    revision = Math.min(revision, round.revision());
    if (round.present() > 0
        && round.waiting().get(0).revision() <= revision
        && round.hasSameParties()) {
      session.request(
          bucket -> bucket.commitAsync(round.breakUp(why)),
          result -> {
            if (!(result instanceof Transaction.Result.Committed)) {
              retry();
            }
          },
          this::failed);
    }
  }

  private void failed(Throwable error) {
    if (Session.isRetryable(error)) {
      retry();
    }
  }

  private void retry() {
    if (session.clock.nanos() - began < session.options.leaseTtl().toNanos()) {
      session.afterUnlessClosed(backoff.next(), this::start);
    }
  }
}
