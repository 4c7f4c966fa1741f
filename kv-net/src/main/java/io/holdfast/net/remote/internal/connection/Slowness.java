package io.holdfast.net.remote.internal.connection;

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
   * @param lateNanos when the last late answer or slow login that counted arrived
   * @param worstNanos the longest time that one of them took
   * @param slow whether the servers were slow at that time
   * @param login the last slow login, or null
   */
  private record Evidence(long lateNanos, long worstNanos, boolean slow, @Nullable Login login) {}

  private record Login(long doneNanos, long pauseNanos) {}

  private final Clock clock;
  private final AtomicReference<@Nullable Evidence> evidence = new AtomicReference<>();

  Slowness(Clock clock) {
    this.clock = clock;
  }

  /** See {@link Transport#answered}. */
  void answered(long tookNanos) {
    if (tookNanos > LATE_NANOS) {
      long now = clock.nanos();
      evidence.updateAndGet(old -> afterLateAnswer(old, tookNanos, now));
    } else if (tookNanos < PROMPT_NANOS && evidence.get() != null) {
      evidence.set(null);
    }
  }

  /** One pause delays all requests in flight, so only one that was sent afterwards counts again. */
  private static Evidence afterLateAnswer(@Nullable Evidence old, long took, long now) {
    if (old == null || now - old.lateNanos >= MEMORY.toNanos()) {
      return new Evidence(now, took, false, null);
    }
    return now - took - old.lateNanos < 0
        ? old
        : new Evidence(now, Math.max(took, old.worstNanos), true, old.login);
  }

  /**
   * Records a login after an outage, and returns whether it was slow. On NATS it only pauses
   * optional logins, because the client does not know there how long its leases can wait.
   */
  boolean loggedIn(Duration took, boolean nats) {
    if (took.toNanos() <= LATE_NANOS) {
      return false;
    }
    long now = clock.nanos();
    Duration pause = FailoverTiming.min(took.multipliedBy(LOGIN_PAUSE_FACTOR), MAX_LOGIN_PAUSE);
    evidence.set(new Evidence(now, took.toNanos(), !nats, new Login(now, pause.toNanos())));
    return true;
  }

  boolean isSlow() {
    return isSlow(evidence.get());
  }

  private boolean isSlow(@Nullable Evidence known) {
    return known != null && known.slow && clock.nanos() - known.lateNanos < MEMORY.toNanos();
  }

  /**
   * Returns whether only an outage may start a search. All clients of a failed server log in at
   * once, and further logins would keep some from renewing.
   */
  boolean pausesLogins() {
    return loginPauseNanos(evidence.get()) > 0;
  }

  private long loginPauseNanos(@Nullable Evidence known) {
    Login login = known == null ? null : known.login;
    return login == null ? 0 : Math.max(0, login.doneNanos + login.pauseNanos - clock.nanos());
  }

  /** Returns how long the move to the leader waits. */
  Duration leaderPause() {
    Evidence known = evidence.get();
    return isSlow(known) ? MEMORY : Duration.ofNanos(loginPauseNanos(known));
  }

  /**
   * Returns how much longer the client stays with a slow server for an overdue call. The limit
   * grows by the time of the slowest answer, and at most doubles, unless a call or a lease needs
   * that time for a failover. After a slow login the server gets the whole time, because another
   * login would be no quicker.
   */
  Duration patience(Overdue overdue) {
    Evidence known = evidence.get();
    if (known == null || !isSlow(known)) {
      return Duration.ZERO;
    }
    Duration longest =
        overdue
            .limit()
            .plus(FailoverTiming.min(overdue.limit(), Duration.ofNanos(known.worstNanos)));
    Duration left = FailoverTiming.min(longest.minus(overdue.waited()), overdue.spare());
    if (known.login != null) {
      left = FailoverTiming.max(left, longest.minusNanos(clock.nanos() - known.login.doneNanos));
    }
    return FailoverTiming.max(left, Duration.ZERO);
  }
}
