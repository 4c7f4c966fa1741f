package io.holdfast.net.remote.internal.request;

import io.holdfast.kv.internal.Durations;
import io.holdfast.kv.time.Clock;
import io.holdfast.kv.time.Scheduler;
import io.holdfast.net.remote.RemoteOptions;
import io.holdfast.net.remote.internal.connection.FailoverTiming;
import io.holdfast.net.remote.internal.connection.Overdue;
import io.holdfast.net.remote.internal.connection.Transport;
import java.time.Duration;
import java.util.Set;

/**
 * Wakes the calls whose retry or timeout is due, and reports a slow server to the transport.
 * Thread-safe.
 */
final class OverdueCalls {
  private final Set<PendingCall> pendingCalls;
  private final Transport transport;
  private final Clock clock;
  private final FailoverLimit failoverLimit;
  private final LeaseDeadlines leases;
  private final DeadlineTimer deadlineTimer;

  /** {@code pendingCalls} is the caller's concurrent set, which this class only reads. */
  OverdueCalls(
      Set<PendingCall> pendingCalls,
      Transport transport,
      Scheduler scheduler,
      RemoteOptions options) {
    this.pendingCalls = pendingCalls;
    this.transport = transport;
    this.clock = scheduler.clock();
    this.failoverLimit = new FailoverLimit(clock, options);
    this.leases = new LeaseDeadlines(clock);
    this.deadlineTimer = new DeadlineTimer(scheduler, this::wakeOverdue);
  }

  /** Returns the timer that checks all pending calls. */
  DeadlineTimer timer() {
    return deadlineTimer;
  }

  LeaseDeadlines leases() {
    return leases;
  }

  /** Records the renewal of a lease. The shorter its TTL, the sooner a server counts as slow. */
  void renewing(Duration ttl) {
    failoverLimit.renewing(ttl);
  }

  /** Sets the timer for a call that has just been added to the pending ones. */
  void scheduleCheck(PendingCall pending) {
    deadlineTimer.fireBy(pending.dueNanos());
    deadlineTimer.fireBy(pending.startedNanos() + failoverLimit.probeAfterNanos());
  }

  /** Wakes the overdue calls, has a slow server checked, and sets the timer again. */
  private void wakeOverdue() {
    long now = clock.nanos();
    long next = Long.MAX_VALUE;
    Duration limit = failoverLimit.get();
    long oldest = -1;
    long writeBytes = 0;
    long leaseLeft = Long.MAX_VALUE;
    PendingCall lateRenewal = null;
    for (PendingCall pending : pendingCalls) {
      long age = now - pending.startedNanos();
      oldest = Math.max(oldest, age);
      writeBytes += pending.writeBytes();
      if (pending.isRenewal()) {
        leaseLeft = Math.min(leaseLeft, leases.nanosLeft(pending.call()));
      }
      if (pending.isRenewal()
          && age >= limit.toNanos()
          && (lateRenewal == null || age < now - lateRenewal.startedNanos())) {
        lateRenewal = pending;
      }
      long left = pending.dueNanos() - now;
      if (left <= 0) {
        pending.wake();
      } else {
        next = Math.min(next, left);
      }
    }
    long untilProbe = FailoverTiming.probeAfter(limit).toNanos() - oldest;
    if (untilProbe <= 0) {
      transport.checkServer(
          new Overdue(
              Duration.ofNanos(oldest),
              limit,
              writeBytes,
              lateRenewal,
              Duration.ofNanos(leaseLeft)));
      next = Math.min(next, FailoverTiming.interval(limit).toNanos());
    } else if (oldest >= 0) {
      next = Math.min(next, untilProbe);
    }
    if (next < Long.MAX_VALUE) {
      deadlineTimer.fireBy(now + next);
    }
  }

  /** Has the server checked, because a watch has received nothing for {@code silence}. */
  void checkServer(Duration silence) {
    Duration limit = failoverLimit.get();
    // No call has failed yet, so a silent connection is replaced rather than reset.
    transport.checkServer(
        new Overdue(Durations.min(silence, limit), limit, 0, null, Duration.ZERO));
  }
}
