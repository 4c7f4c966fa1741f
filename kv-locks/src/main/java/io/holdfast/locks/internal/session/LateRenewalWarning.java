package io.holdfast.locks.internal.session;

import io.holdfast.kv.internal.logging.Log;
import io.holdfast.kv.time.Clock;
import io.holdfast.kv.time.DurationText;
import java.time.Duration;

/**
 * Warns about a client's late renewals at most once a second. A backlog makes thousands of leases
 * late at once, and a line for each would flood the log from the thread that must renew them.
 *
 * <p>Confined to the session's mailbox.
 */
final class LateRenewalWarning {
  // Applications may have configured this logger by name.
  private static final Log log = Log.of(SessionLease.class);
  private static final long INTERVAL_NANOS = Duration.ofSeconds(1).toNanos();

  private final Clock clock;
  private long loggedNanos;
  private long omitted;

  LateRenewalWarning(Clock clock) {
    this.clock = clock;
    this.loggedNanos = clock.nanos() - INTERVAL_NANOS;
  }

  /** Reports a lease that has {@code left} until its local deadline. */
  void report(String lease, Duration left) {
    long now = clock.nanos();
    if (now - loggedNanos < INTERVAL_NANOS) {
      omitted++;
      return;
    }
    log.warn(
        "Renewals of lease {} are late: it will be lost in {} unless one is confirmed{}",
        lease,
        DurationText.display(left),
        omitted == 0 ? "" : " (similar warnings omitted since the previous one: " + omitted + ")");
    loggedNanos = now;
    omitted = 0;
  }
}
