package io.holdfast.net.remote.internal.connection;

import io.holdfast.kv.UnauthorisedException;
import io.holdfast.kv.Waiting;
import io.holdfast.kv.internal.Durations;
import io.holdfast.kv.internal.Supervisor;
import io.holdfast.kv.internal.logging.Log;
import io.holdfast.kv.time.Backoff;
import io.holdfast.kv.time.DurationText;
import io.holdfast.kv.time.Mailbox;
import io.holdfast.kv.time.Scheduler;
import io.holdfast.net.remote.RemoteOptions;
import io.holdfast.net.remote.internal.connection.ServerConnection.Health;
import io.holdfast.net.remote.internal.connection.ServerSearch.Reason;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Decides which server a client uses. To leave a server, it starts a {@link ServerSearch} for one
 * of these reasons:
 *
 * <ul>
 *   <li>{@code CLOSED}: the connection has ended, or this class has {@linkplain #disconnect reset}
 *       it: after a failed probe, after a call has timed out while the server is silent, after an
 *       {@link Error}, or because its address is outdated or its replies are denied.
 *   <li>{@code SILENT}: a call has waited for the limit, and a {@link Probe} has no answer. A large
 *       write or other input extends that wait.
 *   <li>{@code UNREADY}: a call has waited for the limit, and the server says that it accepts no
 *       writes; or it announces a shutdown.
 *   <li>{@code LATE}: a lease renewal has waited for the limit. The client moves only if another
 *       server answers a copy, and the original is still unanswered a moment later.
 *   <li>{@code LEADER}: the server is a follower, and the options ask for the leader.
 * </ul>
 *
 * <p>The <em>limit</em> comes from {@link FailoverTiming}, and is 1.5 s by default. With that
 * limit, a call that gets no answer causes a probe after 0.5 s, and a search after 1.5 s. If the
 * server is still silent when the call times out after 5 s, the connection is reset. A watch that
 * misses its heartbeats causes a probe too. While the servers are slow, {@link Slowness} adds some
 * <em>patience</em> to the limit, and postpones the move to the leader. Except for {@code CLOSED},
 * the connection stays in use until a better one is open.
 *
 * <p>Thread-safe: all state changes in the mailbox, and all time comes from the scheduler.
 */
final class Failover<C extends ServerConnection>
    implements ServerSearch.Client<C>, Supervisor.Client {
  private static final Log log = Log.of(Failover.class);

  /** Spreads out reconnects, because all clients learn of a new leader at the same time. */
  private static final Duration LEADER_SWITCH_JITTER = Duration.ofSeconds(1);

  /** With the limits on calls and probes, this keeps a request within the duplicate window. */
  private static final Duration MAX_RETIREMENT = Duration.ofSeconds(10);

  /**
   * Slowness postpones the move to the leader by at most this time plus a jitter of the same size,
   * because the follower in use may be the only slow node.
   */
  private static final Duration SLOW_FOLLOWER_STAY = Duration.ofSeconds(30);

  private static final int MAX_RETIRED = 4;
  private static final int MAX_LOGGED_REFUSALS = 16;
  private static final Duration MIN_DENIED_PAUSE = Duration.ofSeconds(2);
  private static final Duration MAX_DENIED_PAUSE = Duration.ofSeconds(30);

  private final RemoteOptions options;
  private final ConnectRound.Context<C> context;
  private final Supervisor supervisor;
  private final Mailbox mailbox;
  private final KnownServers servers;
  private final Slowness slowness;
  private final ServerSearch<C> search;
  private final Runnable onSwitch;
  private final CompletableFuture<Void> firstConnection = new CompletableFuture<>();

  /** Replaced connections, which stay open for the replies that are on their way. */
  private final Deque<C> retired = new ArrayDeque<>();

  /** The refusals that have been logged since the last connection. */
  private final Set<String> loggedRefusals = new HashSet<>();

  /**
   * The names whose late DNS answer has moved the client since the last fault. Each does so only
   * once, because answers may rotate.
   */
  private final Set<String> hostsLeftAfterLookup = new HashSet<>();

  private volatile @Nullable C current;
  private volatile boolean connected;
  private volatile String refusal = "";
  private @Nullable Probe probe;
  private final FirstFailures firstFailures;
  private final Backoff deniedBackoff;
  private long nextProbeNanos;

  /** When the patience with a slow server ends, as of the last overdue call. */
  private long patientUntilNanos;

  /**
   * {@link ServerConnection#progress} when patience last postponed a probe, or -1. While it is
   * unchanged, nothing has arrived, and {@link #close} treats the connection as silent.
   */
  private long progressAtPostponedProbe = -1;

  /** When the connection was lost, or the latest attempt began. */
  private long lastActivityNanos;

  private boolean leaderCheckDue;
  private boolean closed;

  /** {@code onSwitch} runs in the mailbox whenever another connection has become current. */
  Failover(
      ConnectionSettings settings,
      ServerConnection.Factory<C> factory,
      Scheduler scheduler,
      RandomGenerator random,
      Runnable onSwitch) {
    this.options = settings.options();
    this.onSwitch = onSwitch;
    this.firstFailures = new FirstFailures(settings.redactedUrls());
    this.supervisor = new Supervisor("the connection to " + settings.redactedUrls(), scheduler);
    this.mailbox = supervisor.mailbox();
    this.servers = new KnownServers(settings.servers(), settings.verifiesHostNames());
    this.slowness = new Slowness(scheduler.clock(), options.requestTimeout());
    Duration attempt = options.connectTimeout().plus(options.requestTimeout());
    this.context =
        new ConnectRound.Context<>(
            factory, servers, slowness, supervisor.scheduler(), mailbox, random, attempt);
    this.search = new ServerSearch<>(context, options, this);
    this.deniedBackoff = new Backoff(MIN_DENIED_PAUSE, MAX_DENIED_PAUSE, random);
    this.nextProbeNanos = now();
    this.patientUntilNanos = now();
  }

  /**
   * Tries each configured server, again if a login was cut off. The future fails if none accepts
   * the connection.
   */
  CompletableFuture<Void> start() {
    supervisor.start(this);
    mailbox.execute(() -> search.start(Reason.FIRST));
    return firstConnection;
  }

  /** Replaces the connection, whose threads may have ended with the same error. */
  @Override
  public void recover(Error cause) {
    reconnect("the client was restarted after " + cause);
    if (current == null) {
      firstConnection.completeExceptionally(cause);
    } else {
      firstConnection.complete(null);
    }
  }

  /** Called periodically. Restarts a connection or a search whose threads have died. */
  @Override
  public void check() {
    C connection = current;
    if (connection == null) {
      return;
    }
    Duration longestPause = context.timeout().plus(options.longestBackoff()).multipliedBy(3);
    if (connected ? connection.isBroken() : now() - lastActivityNanos > longestPause.toNanos()) {
      mailbox.execute(() -> reconnect("the connection has stopped working"));
    }
  }

  private void reconnect(String cause) {
    search.stop();
    leaderCheckDue = false;
    C connection = current;
    if (connection != null) {
      disconnect(connection, cause);
    }
  }

  /** Returns the connection in use, which may have closed, or null before the first. */
  @Nullable C current() {
    return current;
  }

  Slowness slowness() {
    return slowness;
  }

  boolean isConnected() {
    return connected;
  }

  /**
   * Returns why a login failed or was not attempted since the last connection, or an empty string.
   */
  String refusal() {
    return refusal;
  }

  /** Probes the server. Called repeatedly while a call is overdue. */
  void onOverdue(Overdue overdue) {
    long callStartNanos = now() - overdue.waited().toNanos();
    mailbox.execute(
        () -> {
          search.setLimit(overdue.limit());
          patientUntilNanos = now() + slowness.patience(overdue).toNanos();
          C connection = current;
          if (probe != null) {
            renewElsewhere(probe.connection, overdue);
          } else if (connected && connection != null && now() - nextProbeNanos >= 0) {
            probeIfDue(connection, overdue, callStartNanos);
          }
        });
  }

  /** Probes a slow server so late that the probe times out when the patience ends. */
  private void probeIfDue(C connection, Overdue overdue, long callStartNanos) {
    Duration limit = overdue.limit();
    Duration interval = FailoverTiming.interval(limit);
    if (patientUntilNanos - now() > FailoverTiming.probeTimeout(limit).plus(interval).toNanos()) {
      progressAtPostponedProbe = connection.progress();
      return;
    }
    // Under load, overdue calls are reported much more often than once per interval.
    nextProbeNanos = now() + interval.toNanos() / 2;
    probe = new Probe(connection, overdue, callStartNanos);
    probe.send();
  }

  private boolean isPatient() {
    return now() - patientUntilNanos < 0;
  }

  /** Offers a late renewal to other servers, because this one may be stuck without knowing. */
  private void renewElsewhere(C connection, Overdue overdue) {
    Overdue.Renewal renewal = overdue.renewal();
    if (renewal != null && !isPatient()) {
      servers.failed(connection.endpoint());
      search.startForRenewal(renewal);
    }
  }

  /** Aborts all connections except a responsive current one, which the caller closes. */
  CompletableFuture<Void> close() {
    var done = new CompletableFuture<Void>();
    supervisor.close();
    mailbox.run(
        () -> {
          closed = true;
          connected = false;
          C connection = current;
          if (connection != null
              && (probe != null || connection.progress() == progressAtPostponedProbe)) {
            // After an orderly close, the operating system would keep sending the failed requests.
            connection.abort();
            probe = null;
          }
          search.stop();
          retired.forEach(ServerConnection::abort);
          done.complete(null);
        });
    return done;
  }

  private long now() {
    return context.scheduler().clock().nanos();
  }

  /** Switches to the connection that a search has found, and then considers the leader. */
  @Override
  public void use(C next, Health health, Reason reason) {
    C old = current;
    if (old != null && connected) {
      retire(old);
    }
    current = next;
    connected = true;
    refusal = "";
    loggedRefusals.clear();
    probe = null;
    progressAtPostponedProbe = -1;
    servers.learn(health, next);
    if (reason == Reason.FIRST) {
      log.info("Connected to {}", next.endpoint().url());
    } else {
      String why = old == null ? "" : reason.describe(old.endpoint().url());
      log.at(reason.level(), "Connected to {}: {}", next.endpoint().url(), why);
      onSwitch.run();
    }
    // After a late renewal, the leader may be the very server that was just left.
    if (reason == Reason.LATE) {
      leaderCheckDue = false;
    } else if (reason == Reason.LEADER || slowness.isSlow()) {
      checkLeaderSoon();
    } else if (health.ready() && startMovingToLeader(next, health)) {
      // The first connect returns when that move ends, but a dead address must not hold it up.
      context.after(
          FailoverTiming.probeAfter(FailoverTiming.DEFAULT), () -> firstConnection.complete(null));
      return;
    }
    firstConnection.complete(null);
  }

  private void retire(C old) {
    retired.add(old);
    if (retired.size() > MAX_RETIRED) {
      retired.remove().abort();
    }
    context.after(
        Durations.min(options.requestTimeout(), MAX_RETIREMENT),
        () -> {
          retired.remove(old);
          old.abort();
        });
  }

  @Override
  public void attemptFailed(ServerUrl url, String address, Throwable failure) {
    Throwable cause = Waiting.causeOf(failure);
    log.debug("A connection attempt failed: {}", cause.toString());
    boolean refused = cause instanceof AttemptFailedException attempt && attempt.isRefusal();
    if (refused || cause instanceof UnauthorisedException) {
      String text = (refused ? url + ": " : "") + cause.getMessage();
      if (current != null
          && loggedRefusals.size() < MAX_LOGGED_REFUSALS
          && loggedRefusals.add(text)) {
        log.warn("Cannot reconnect, will keep retrying: {}", text);
      }
      refusal = text;
    }
    if (current == null) {
      firstFailures.add(url.toString(), address, cause);
    }
  }

  /**
   * Called for each DNS answer. If the client had to use an old address of a name that now leads
   * elsewhere, perhaps to a standby, it reconnects.
   */
  @Override
  public void resolved() {
    C connection = current;
    var left = new HashSet<>(hostsLeftAfterLookup);
    if (connection != null
        && connected
        && servers.isOutdated(connection.endpoint())
        && left.add(connection.endpoint().url().host())) {
      disconnect(connection, "its name now leads to another address");
      // The disconnect has cleared the set, as for a new fault, but this is still the same one.
      hostsLeftAfterLookup.addAll(left);
    }
  }

  @Override
  public void searchFailed() {
    if (current != null) {
      firstConnection.complete(null);
    } else {
      firstConnection.completeExceptionally(firstFailures.toException());
    }
  }

  /** Starts moving to the leader if the options ask for that, and returns whether it did. */
  private boolean startMovingToLeader(C connection, Health health) {
    if (!slowness.loginPause().isZero()) {
      checkLeaderSoon();
      return false;
    }
    ServerUrl leader =
        options.followsLeader() && !health.leader().isEmpty()
            ? servers.urlOf(health.leader()).orElse(null)
            : null;
    return leader != null
        && (options.prefersLeader() || servers.isConfigured(leader))
        // The leader's address can point to this follower, for example behind a load balancer.
        && !leader.isSameServer(connection.endpoint().url())
        && search.startForLeader(leader);
  }

  /** Asks for the leader after a random delay, and then moves there if the options say so. */
  private void checkLeaderSoon() {
    // The probe also tells the store's ID, which a node that had yet to join could not.
    boolean wanted = options.followsLeader() || !servers.isAtOwnStore();
    if (leaderCheckDue || !wanted) {
      return;
    }
    leaderCheckDue = true;
    long jitter = context.random().nextLong(LEADER_SWITCH_JITTER.toNanos());
    Duration pause = slowness.loginPause();
    // Clients that were all slow to log in must not all move at once either.
    long spread = context.random().nextLong(pause.toNanos() + 1);
    long stayJitter = jitter * SLOW_FOLLOWER_STAY.dividedBy(LEADER_SWITCH_JITTER);
    long latestNanos = now() + SLOW_FOLLOWER_STAY.toNanos() + stayJitter;
    context.after(pause.plusNanos(jitter + spread), () -> checkLeader(latestNanos));
  }

  /** Waits while the servers are slow, but at most until {@code latestNanos}. */
  private void checkLeader(long latestNanos) {
    if (!leaderCheckDue) {
      return;
    }
    if (slowness.isSlow() && now() - latestNanos < 0) {
      context.after(LEADER_SWITCH_JITTER, () -> checkLeader(latestNanos));
      return;
    }
    leaderCheckDue = false;
    C connection = current;
    if (connection != null && connected) {
      connection
          .probe()
          .thenAccept(
              health ->
                  whileCurrent(
                      connection,
                      () -> {
                        servers.learn(health, connection);
                        startMovingToLeader(connection, health);
                      }));
    }
  }

  private void whileCurrent(C connection, Runnable task) {
    mailbox.execute(
        () -> {
          if (connection == current && connected) {
            task.run();
          }
        });
  }

  /** Resets the current connection, so that nothing unsent arrives later, and looks for another. */
  private void disconnect(C connection, String cause) {
    if (connected) {
      log.info("Disconnected from {}: {}", connection.endpoint().url(), cause);
    }
    connected = false;
    lastActivityNanos = now();
    probe = null;
    connection.abort();
    startSearch(connection, Reason.CLOSED);
  }

  /** Looks for another server, and tries that of {@code connection} last. */
  private void startSearch(C connection, Reason reason) {
    hostsLeftAfterLookup.clear();
    if (!closed) {
      servers.failed(connection.endpoint());
      search.start(reason);
    }
  }

  @Override
  public ServerConnection.Events events(C connection) {
    lastActivityNanos = now();
    return new ServerConnection.Events() {
      @Override
      public void closed() {
        mailbox.execute(() -> search.closed(connection));
        whileCurrent(connection, () -> disconnect(connection, "the connection was closed"));
      }

      @Override
      public void advertised() {
        whileCurrent(
            connection,
            () -> {
              servers.learn(connection.advertised());
              checkLeaderSoon();
            });
      }

      @Override
      public void draining() {
        whileCurrent(connection, () -> startSearch(connection, Reason.UNREADY));
      }

      @Override
      public void repliesDenied() {
        mailbox.execute(() -> replaceLater(connection));
      }
    };
  }

  /** A server checks permissions only when subscribing, so a correction needs a new connection. */
  private void replaceLater(C connection) {
    context.after(
        deniedBackoff.next(),
        () -> whileCurrent(connection, () -> disconnect(connection, "it may not receive replies")));
  }

  /** One request for the health of the current server. */
  private final class Probe {
    private final C connection;
    private final Overdue overdue;

    private final long callStartNanos;

    private final long sentNanos = now();

    Probe(C connection, Overdue overdue, long callStartNanos) {
      this.connection = connection;
      this.overdue = overdue;
      this.callStartNanos = callStartNanos;
    }

    void send() {
      awaitProgress(FailoverTiming.probeTimeout(overdue.limit()));
      connection.probe().whenComplete((health, failure) -> mailbox.execute(() -> answered(health)));
    }

    private void awaitProgress(Duration time) {
      long before = connection.progress();
      context.after(time, () -> checkProgress(connection.progress() != before));
    }

    private void checkProgress(boolean progressed) {
      if (probe != this) {
        return;
      }
      if (progressed) {
        onOtherInput();
      } else {
        onSilence();
      }
    }

    /** Other input counts for a while, because the answer may be queued behind a large transfer. */
    private void onOtherInput() {
      if (now() - sentNanos < options.requestTimeout().toNanos()) {
        search.cancelIfFor(Reason.SILENT);
      } else {
        startSearch(connection, Reason.SILENT);
      }
      awaitProgress(FailoverTiming.probeTimeout(overdue.limit()));
    }

    /** Searches once the call has waited for the limit, and disconnects once it has timed out. */
    private void onSilence() {
      Duration untilTimeout = options.requestTimeout().minus(waited());
      if (untilTimeout.isNegative() || untilTimeout.isZero()) {
        // The call has failed, so its request must not arrive later.
        disconnect(connection, "no response for " + DurationText.display(waited()));
        return;
      }
      Duration nextCheck =
          Durations.min(FailoverTiming.probeTimeout(overdue.limit()), untilTimeout);
      Duration untilSearch =
          FailoverTiming.silenceLimit(overdue.limit(), overdue.writeBytes()).minus(waited());
      if (untilSearch.toMillis() <= 0) {
        startSearch(connection, Reason.SILENT);
      } else {
        nextCheck = Durations.min(nextCheck, untilSearch);
      }
      awaitProgress(nextCheck);
    }

    /** Returns the age of the overdue call. */
    private Duration waited() {
      return Duration.ofNanos(now() - callStartNanos);
    }

    /** {@code health} is null if the probe has failed. */
    private void answered(@Nullable Health health) {
      if (probe != this) {
        return;
      }
      probe = null;
      if (health == null) {
        disconnect(connection, "it did not answer a health check");
        return;
      }
      search.cancelIfFor(Reason.SILENT);
      if (!health.ready()) {
        // Every node is unready during an election, which usually ends within the limit.
        if (waited().compareTo(overdue.limit()) >= 0 && !isPatient()) {
          startSearch(connection, Reason.UNREADY);
        }
        return;
      }
      search.cancelIfFor(Reason.UNREADY);
      renewElsewhere(connection, overdue);
    }
  }
}
