package io.holdfast.net.remote.internal.connection;

import io.holdfast.kv.internal.Durations;
import io.holdfast.kv.internal.logging.Log;
import io.holdfast.kv.time.Backoff;
import io.holdfast.net.remote.RemoteOptions;
import io.holdfast.net.remote.internal.connection.ServerConnection.Endpoint;
import io.holdfast.net.remote.internal.connection.ServerConnection.Health;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.slf4j.event.Level;

/**
 * Looks for a better connection than the current one, in {@linkplain ConnectRound rounds}. Confined
 * to the mailbox of its {@link Failover}.
 */
final class ServerSearch<C extends ServerConnection> implements ConnectRound.Owner<C> {
  /** Why a client wants another connection. A later reason replaces an earlier one. */
  enum Reason {
    LEADER("%s is not the leader"),
    LATE("%s did not confirm a lease renewal in time"),
    UNREADY("%s cannot reach a leader, has a full disk or is shutting down"),
    SILENT("%s stopped responding"),
    CLOSED("the connection to %s was lost"),
    FIRST("%s");

    private final String text;

    Reason(String text) {
      this.text = text;
    }

    String describe(ServerUrl previous) {
      return text.replace("%s", previous.toString());
    }

    Level level() {
      return this == LEADER || this == CLOSED ? Level.INFO : Level.WARN;
    }

    /** Returns whether even an unready server is an improvement. */
    boolean isOutage() {
      return compareTo(SILENT) >= 0;
    }

    /** Returns whether every client can have this reason for long, so that searches back off. */
    boolean isThrottled() {
      return this == LATE || this == UNREADY;
    }

    /** Returns whether the search goes on until it succeeds. */
    boolean repeats() {
      return this == SILENT || this == CLOSED;
    }
  }

  /** The search in progress. A timer does nothing once its search has been replaced. */
  private final class Search {
    final StoreChange change;
    final Reason firstReason;
    Reason reason;
    Overdue.@Nullable Renewal renewal;
    int roundsStarted;

    /** The round after which the next one has yet to be scheduled. */
    @Nullable ConnectRound<C> newest;

    Search(Reason reason, @Nullable Search replaced) {
      this.firstReason = reason;
      this.reason = reason;
      this.change =
          replaced == null
              ? new StoreChange(context.scheduler().clock())
              : replaced.change.continued();
    }

    boolean repeats() {
      return reason.repeats() || change.isPending();
    }
  }

  /** Receives the results. */
  interface Client<C extends ServerConnection> {
    ServerConnection.Events events(C connection);

    /** Makes {@code next} the current connection. */
    void use(C next, Health health, Reason reason);

    /** Reports a failure at {@code address}, which is one of {@code url} or else its host name. */
    void attemptFailed(ServerUrl url, String address, Throwable failure);

    /** Reports that a lookup has answered. */
    void resolved();

    /** Reports that a search has ended without a result. One for an outage never does. */
    void searchFailed();
  }

  private static final Log log = Log.of(ServerSearch.class);

  /** Limits the connections that clients make while the whole cluster is unready or slow. */
  private static final Duration MAX_OPTIONAL_PAUSE = Duration.ofSeconds(8);

  private final ConnectRound.Context<C> context;
  private final RemoteOptions options;
  private final Client<C> client;
  private final FirstConnectionRetry firstRetry;
  private final List<ConnectRound<C>> rounds = new ArrayList<>();
  private final AttemptLimits<C> attempts;

  private @Nullable Search search;
  private Duration limit = FailoverTiming.DEFAULT;
  private long limitNanos;
  private Backoff retries;
  private Backoff optionalRetries;
  private long optionalNotBeforeNanos;
  private long lastUseNanos;
  private boolean atNats;

  /** Whether a slow login to the current server leaves only searches for an outage. */
  private boolean pausesLogins;

  ServerSearch(ConnectRound.Context<C> context, RemoteOptions options, Client<C> client) {
    this.context = context;
    this.options = options;
    this.client = client;
    this.attempts = new AttemptLimits<>(context, rounds);
    this.retries = newRetries();
    this.optionalRetries = newOptionalRetries();
    this.optionalNotBeforeNanos = now();
    this.firstRetry = new FirstConnectionRetry(now(), options.connectTimeout());
    this.lastUseNanos = now();
    this.limitNanos = now() - MAX_OPTIONAL_PAUSE.toNanos();
  }

  private Backoff newRetries() {
    Duration first = Durations.max(options.firstBackoff(), Duration.ofMillis(10));
    return new Backoff(first, Durations.max(first, options.longestBackoff()), context.random());
  }

  private Backoff newOptionalRetries() {
    return new Backoff(FailoverTiming.probeAfter(limit), MAX_OPTIONAL_PAUSE, context.random());
  }

  private long now() {
    return context.scheduler().clock().nanos();
  }

  /** Sets the time in which a server must respond; see {@link FailoverTiming}. */
  void setLimit(Duration limit) {
    this.limit = limit;
    if (now() - limitNanos >= limit.toNanos()) {
      // No call was overdue for a while, so this is a new incident.
      optionalRetries = newOptionalRetries();
      optionalNotBeforeNanos = now();
    }
    limitNanos = now();
  }

  /** Starts a search among all known servers, unless one as urgent is running. */
  void start(Reason why) {
    if (why == Reason.CLOSED && search != null && search.reason == Reason.SILENT) {
      search.reason = why;
      return;
    }
    Search begun = begin(why);
    if (begun == null) {
      return;
    }
    if (why == Reason.SILENT) {
      attempts.markSilent();
    }
    // A server that closes each connection at once must not cause a tight loop.
    if (why == Reason.CLOSED && now() - lastUseNanos < FailoverTiming.DEFAULT.toNanos()) {
      scheduleRound(begun, retries.next());
    } else {
      retries = newRetries();
      startRound(begun, context.servers().all());
    }
  }

  /** Sends a late renewal over other connections, and moves to one that confirms it first. */
  void startForRenewal(Overdue.Renewal late) {
    Search begun = late.isDone() ? null : begin(Reason.LATE);
    if (begun != null) {
      begun.renewal = late;
      startRound(begun, context.servers().all());
    }
  }

  /** Tries the leader once. Returns false if a more urgent search is running. */
  boolean startForLeader(ServerUrl leader) {
    cancelIfFor(Reason.LEADER);
    Search begun = begin(Reason.LEADER);
    if (begun != null) {
      startRound(begun, List.of(leader));
    }
    return begun != null;
  }

  @Override
  public void cancelIfObsolete() {
    if (search != null && search.renewal != null && search.renewal.isDone()) {
      stop();
    }
  }

  /** Returns the search in which to start a round, or null if none is to start. */
  private @Nullable Search begin(Reason why) {
    cancelIfObsolete();
    if ((search != null && search.reason.compareTo(why) > 0)
        || (!why.isOutage() && pausesLogins && !context.slowness().loginPause().isZero())) {
      return null;
    }
    Search same = search != null && search.reason == why ? search : null;
    if (why.isThrottled()) {
      // A round that only waits for a dead address must not hold up the next one.
      if (now() - optionalNotBeforeNanos < 0 || (same != null && same.newest != null)) {
        return null;
      }
      optionalNotBeforeNanos = now() + optionalRetries.next().toNanos();
    } else if (same != null) {
      return null;
    }
    if (same == null) {
      var next = new Search(why, search);
      stop();
      search = next;
    }
    return search;
  }

  /** Ends the search if it is for {@code why}, which no longer applies. */
  void cancelIfFor(Reason why) {
    if (search != null && search.reason == why) {
      stop();
    }
  }

  void stop() {
    search = null;
    rounds.forEach(ConnectRound::cancel);
    rounds.clear();
  }

  /** Drops a connection that has closed before it was used. */
  void closed(C connection) {
    List.copyOf(rounds).forEach(round -> round.reject(connection));
  }

  private void startRound(Search owner, List<ServerUrl> urls) {
    var round = new ConnectRound<>(context, this, FailoverTiming.interval(limit));
    rounds.add(round);
    firstRetry.roundStarted(now());
    owner.newest = round;
    owner.roundsStarted++;
    round.start(urls);
  }

  private void scheduleRound(Search owner, Duration pause) {
    context.after(
        pause,
        () -> {
          if (search != owner) {
            return;
          }
          if (attempts.allowsRound(owner.firstReason == Reason.CLOSED, limit)) {
            startRound(owner, context.servers().all());
          } else {
            scheduleRound(owner, FailoverTiming.interval(limit));
          }
        });
  }

  /** A stalled proxy accepts too, so an outage allows the wait only in its first round. */
  @Override
  public boolean waitsForGreeting() {
    if (search == null || !hasTimeToSpare() || attempts.wasSlowAndSilentWithin(limit)) {
      return false;
    }
    if (search.reason.repeats()) {
      // Detecting silence has used up the time that a lease can spare.
      return search.firstReason == Reason.CLOSED
          && search.roundsStarted == 1
          && attempts.hasMajorityAccepted(limit);
    }
    // A larger cluster works on while both this node and the next have failed.
    if (!search.reason.isThrottled() || context.servers().nodes() > 3) {
      return false;
    }
    return attempts.wasSilentWithin(limit)
        || (search.reason == Reason.LATE && context.slowness().isSlow());
  }

  /** A short lease or timeout needs every attempt. On NATS, the limit does not show the lease. */
  private boolean hasTimeToSpare() {
    return !atNats && limit.compareTo(FailoverTiming.DEFAULT) >= 0;
  }

  /** A working majority includes another node than one that is unready, or was just silent. */
  @Override
  public boolean isRedundant(Endpoint endpoint) {
    if (search == null
        || !search.reason.isThrottled()
        || !hasTimeToSpare()
        || !context.servers().isAtOwnStore()
        || search.change.isPending()) {
      return false;
    }
    return attempts.isAvoidedAsSilent(endpoint, limit)
        || (search.reason == Reason.UNREADY && attempts.isAvoidedAsInUse(endpoint, limit))
        || (context.slowness().isSlow() && attempts.hasAccepted(endpoint, limit));
  }

  @Override
  public ServerConnection.Events events(C connection) {
    return client.events(connection);
  }

  @Override
  public void connected(ConnectRound<C> round, C connection, Health health) {
    attempts.loggedIn(connection.endpoint());
    Reason why = search == null ? null : search.reason;
    Overdue.Renewal late = search == null ? null : search.renewal;
    if (!context.servers().isTrusted(connection.endpoint(), health)) {
      log.debug("Ignoring {}, which belongs to another cluster", connection.endpoint().url());
      round.reject(connection);
    } else if (why == null || !accepts(round, health)) {
      round.reject(connection);
    } else if (late != null) {
      tryRenewal(round, connection, health, late);
    } else {
      use(round, connection, health, why);
    }
  }

  /** Returns whether a server improves on the current one, and records which store has answered. */
  private boolean accepts(ConnectRound<C> round, Health health) {
    Search current = Objects.requireNonNull(search);
    Reason why = current.reason;
    boolean other = context.servers().isOtherStore(health);
    // The current server counts too, because a load balancer may not lead to it again.
    if (why == Reason.UNREADY
        && (context.servers().isAtOwnStore() || (!other && health.store().isKnown()))) {
      current.change.ownAnswered();
    }
    if (!health.ready() && !why.isOutage()) {
      return false;
    }
    // A late renewal or a new leader is no reason to change stores.
    return !other || (why.compareTo(Reason.UNREADY) >= 0 && current.change.tryAccept(round));
  }

  private void tryRenewal(ConnectRound<C> round, C other, Health health, Overdue.Renewal late) {
    if (late.isDone()) {
      stop();
      return;
    }
    late.sendOver(other::request)
        .whenComplete(
            (answered, failure) ->
                // If the cluster is merely slow, the current server answers about as soon.
                context.after(
                    FailoverTiming.interval(limit),
                    () -> {
                      if (!round.contains(other)) {
                        return;
                      }
                      if (late.isDone()) {
                        stop();
                      } else if (failure == null && answered) {
                        use(round, other, health, Reason.LATE);
                      } else {
                        round.reject(other);
                      }
                    }));
  }

  private void use(ConnectRound<C> round, C connection, Health health, Reason why) {
    Duration login = round.age(connection);
    round.take(connection);
    lastUseNanos = now();
    attempts.use(connection.endpoint(), why.repeats());
    atNats = health.store().equals(StoreId.NATS);
    boolean outage = why == Reason.CLOSED || (why == Reason.SILENT && !atNats);
    boolean slow = outage && context.slowness().loggedIn(login, atNats);
    // After a hang, the lease has no time left to wait at a server that may be isolated.
    pausesLogins = why == Reason.CLOSED;
    if (health.ready() || why == Reason.FIRST || (slow && pausesLogins)) {
      context.servers().succeeded(connection.endpoint());
      stop();
    } else {
      // It holds writes until there is a leader, but the rest of the round may find one now.
      context.servers().failed(connection.endpoint());
      var rest = new Search(Reason.UNREADY, context.servers().isOtherStore(health) ? null : search);
      rest.newest = search == null ? null : search.newest;
      search = rest;
    }
    client.use(connection, health, why);
  }

  @Override
  public void failed(C connection, Throwable failure) {
    firstRetry.failed(connection, failure);
    client.attemptFailed(connection.endpoint().url(), connection.endpoint().key(), failure);
  }

  @Override
  public void resolved() {
    client.resolved();
  }

  @Override
  public void unresolved(ServerUrl url, AttemptFailedException failure) {
    client.attemptFailed(url, url.host(), failure);
  }

  @Override
  public void exhausted(ConnectRound<C> round) {
    rounds.removeIf(each -> !each.isPending());
    Search current = search;
    if (current == null) {
      return;
    }
    if (current.change.allowAfter(round)) {
      startRound(current, context.servers().all());
      return;
    }
    if (round == current.newest) {
      current.newest = null;
      if (current.repeats()) {
        scheduleRound(current, pause());
      }
    }
    if (current.repeats() || !rounds.isEmpty()) {
      return;
    }
    if (current.reason == Reason.FIRST && firstRetry.tryRepeat(now())) {
      startRound(current, context.servers().all());
    } else {
      stop();
      client.searchFailed();
    }
  }

  /**
   * Repeats even while attempts hang, since a load balancer may choose another node next time. The
   * pause stays within the limit while calls are waiting.
   */
  private Duration pause() {
    Duration pause = retries.next();
    if (now() - limitNanos < limit.toNanos()) {
      pause = Durations.min(pause, limit);
    }
    if (attempts.logins() > 0) {
      // The servers are busy, and another handshake would delay everyone's.
      return Durations.max(pause, limit);
    }
    return rounds.isEmpty() ? pause : Durations.max(pause, FailoverTiming.probeAfter(limit));
  }
}
