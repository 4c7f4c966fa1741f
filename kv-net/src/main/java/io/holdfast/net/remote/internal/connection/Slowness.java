package io.holdfast.net.remote.internal.connection;

import static io.holdfast.kv.internal.Durations.max;
import static io.holdfast.kv.internal.Durations.min;

import io.holdfast.kv.time.Clock;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether the servers are slow, so that a client adds less to their load. Probes, resends,
 * searches, the move to the leader and restarts of watches all depend on it.
 *
 * <p>Only answers that did arrive count, because silence may be a failure. The servers are slow
 * after two successive late answers or one slow login, until a prompt answer or for {@link
 * #MEMORY}. Lock-free.
 */
final class Slowness {
  private static final long PROMPT_NANOS = Duration.ofMillis(100).toNanos();
  private static final long LATE_NANOS =
      FailoverTiming.probeAfter(FailoverTiming.DEFAULT).toNanos();

  /** Spans two renewals of a default lease, which may be an idle client's only requests. */
  private static final Duration MEMORY = Duration.ofSeconds(10);

  /** After a slow login, optional ones wait this many times as long as it took. */
  private static final int LOGIN_PAUSE_FACTOR = 4;

  private static final Duration MAX_LOGIN_PAUSE = Duration.ofSeconds(8);

  /**
   * What has been observed since the last prompt answer.
   *
   * @param last the last late answer or slow login that counted
   * @param slow whether the servers were slow at that time
   * @param login the last slow login, or null
   */
  private record Evidence(Late last, boolean slow, @Nullable Late login) {}

  private record Late(long arrivedNanos, Duration took) {}

  private final Clock clock;
  private final Duration requestTimeout;
  private final AtomicReference<@Nullable Evidence> evidence = new AtomicReference<>();

  Slowness(Clock clock, Duration requestTimeout) {
    this.clock = clock;
    this.requestTimeout = requestTimeout;
  }

  /** See {@link Transport#answered}. */
  void answered(long tookNanos) {
    if (tookNanos > LATE_NANOS) {
      var answer = new Late(clock.nanos(), Duration.ofNanos(tookNanos));
      evidence.updateAndGet(old -> afterLateAnswer(old, answer));
    } else if (tookNanos < PROMPT_NANOS && evidence.get() != null) {
      evidence.set(null);
    }
  }

  /** One pause delays all requests in flight, so only one that was sent afterwards counts again. */
  private static Evidence afterLateAnswer(@Nullable Evidence old, Late answer) {
    if (old == null || answer.arrivedNanos - old.last.arrivedNanos >= MEMORY.toNanos()) {
      return new Evidence(answer, false, null);
    }
    boolean sentAfterwards = answer.arrivedNanos - old.last.arrivedNanos >= answer.took.toNanos();
    return sentAfterwards ? new Evidence(answer, true, old.login) : old;
  }

  /**
   * Records a login after an outage, and returns whether it was slow. On NATS it only causes a
   * {@link #loginPause}, because the client does not know there how long its leases can wait.
   */
  boolean loggedIn(Duration took, boolean nats) {
    if (took.toNanos() <= LATE_NANOS) {
      return false;
    }
    var login = new Late(clock.nanos(), took);
    evidence.set(new Evidence(login, !nats, login));
    return true;
  }

  boolean isSlow() {
    return isSlow(evidence.get());
  }

  private boolean isSlow(@Nullable Evidence known) {
    return known != null && known.slow && since(known.last).compareTo(MEMORY) < 0;
  }

  /**
   * Returns for how long optional logins wait after a slow one. All clients of a failed server log
   * in at once, and further logins would keep some from renewing.
   */
  Duration loginPause() {
    Evidence known = evidence.get();
    Late login = known == null ? null : known.login;
    if (login == null) {
      return Duration.ZERO;
    }
    Duration pause = min(login.took.multipliedBy(LOGIN_PAUSE_FACTOR), MAX_LOGIN_PAUSE);
    return max(Duration.ZERO, pause.minus(since(login)));
  }

  /**
   * Returns how much longer the client stays with a slow server for an overdue call. The limit
   * grows by the time of the last late answer, and at most doubles. A failover takes that much
   * longer too, and must still fit the call and the lease.
   */
  Duration patience(Overdue overdue) {
    Evidence known = evidence.get();
    if (known == null || !isSlow(known)) {
      return Duration.ZERO;
    }
    Duration limit = overdue.limit();
    Duration waited = overdue.waited();
    Duration atLeast = Duration.ZERO;
    Late login = known.login;
    if (login != null) {
      // The new server is not to blame for the wait so far, and may answer as slowly as it logs in.
      waited = min(waited, since(login));
      atLeast =
          min(
              min(login.took, limit.multipliedBy(2)).minus(since(login)),
              requestTimeout.minus(overdue.waited()));
    }
    Duration left = limit.plus(min(limit, known.last.took)).minus(waited);
    Duration failover = limit.plus(known.last.took);
    left = min(left, requestTimeout.minus(overdue.waited()).minus(failover));
    // Twice the reserve of a call, because a lost lease costs more.
    left = min(left, overdue.leaseLeft().minus(failover.multipliedBy(2)));
    return max(Duration.ZERO, max(atLeast, left));
  }

  private Duration since(Late event) {
    return Duration.ofNanos(clock.nanos() - event.arrivedNanos);
  }
}
