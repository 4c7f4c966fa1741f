package io.holdfast.net.remote.internal.connection;

import io.holdfast.kv.time.Scheduler;
import io.holdfast.net.remote.internal.connection.ServerConnection.Endpoint;
import io.holdfast.net.remote.internal.connection.ServerConnection.Health;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeoutException;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Tries every address of some servers once. Attempts overlap, so a dead address delays the next by
 * only a fraction of a second. Confined to the mailbox of its {@link Failover}.
 */
final class ConnectRound<C extends ServerConnection> {
  /** Receives the results of a round, unless it has been cancelled. */
  interface Owner<C extends ServerConnection> {
    /** Returns the listener for a connection that is about to be opened. */
    ServerConnection.Events events(C connection);

    /** Reports a connection, which the owner must then {@link #take} or {@link #reject}. */
    void connected(ConnectRound<C> round, C connection, Health health);

    void failed(C connection, Throwable failure);

    void unresolved(ServerUrl url, AttemptFailedException failure);

    /** Reports the answer to a lookup, even if the round has been cancelled. */
    void resolved();

    /** Called before each attempt, so that the owner can cancel a round that it no longer needs. */
    void cancelIfObsolete();

    /** Returns whether an attempt at {@code endpoint} would only add load, and is left out. */
    boolean isRedundant(Endpoint endpoint);

    /** Returns whether a node that has accepted, but not greeted, counts as logging in. */
    boolean waitsForGreeting();

    /** Called once every attempt has started, and again when all have ended. */
    void exhausted(ConnectRound<C> round);
  }

  /**
   * What the rounds of one client share.
   *
   * @param timeout the limit for one attempt, and for resolving a name
   */
  record Context<C extends ServerConnection>(
      ServerConnection.Factory<C> factory,
      KnownServers servers,
      Slowness slowness,
      Scheduler scheduler,
      Executor mailbox,
      RandomGenerator random,
      Duration timeout) {
    /** Runs {@code task} in the mailbox after a delay. It may still run after being cancelled. */
    Scheduler.Cancellation after(Duration delay, Runnable task) {
      return scheduler.schedule(delay, () -> mailbox.execute(task));
    }
  }

  /** A server that has sent its greeting gets this many intervals, because a login is costly. */
  private static final int INTERVALS_AFTER_GREETING = 6;

  /** An address that may be unreachable delays a configured one by this part of an interval. */
  private static final int UNPROVEN_DIVISOR = 5;

  private final Context<C> context;
  private final Owner<C> owner;
  private final Duration interval;
  private final Set<ServerUrl> resolving = new HashSet<>();
  private final List<Endpoint> waiting = new ArrayList<>();
  private final Set<String> seen = new HashSet<>();

  /** The attempts in progress, with their start times. */
  private final Map<C, Long> attempts = new LinkedHashMap<>();

  /** The attempt that the next one waits for. */
  private @Nullable C newest;

  private boolean started;
  private boolean anyNameResolved;
  private boolean afterUnproven;
  private boolean cancelled;

  /** Creates a round whose attempts start {@code interval} apart. */
  ConnectRound(Context<C> context, Owner<C> owner, Duration interval) {
    this.context = context;
    this.owner = owner;
    this.interval = interval;
  }

  /** Starts once all names have resolved, or after one interval. */
  void start(List<ServerUrl> urls) {
    resolving.addAll(urls);
    for (ServerUrl url : urls) {
      var timeout =
          context.after(
              context.timeout(),
              () -> resolved(url, null, "could not be resolved in time, check the DNS"));
      context
          .factory()
          .resolve(url)
          .whenComplete(
              (addresses, failure) -> {
                timeout.cancel();
                context
                    .mailbox()
                    .execute(() -> resolved(url, addresses, "is unknown, check its spelling"));
              });
    }
    context.after(interval, this::begin);
  }

  private void resolved(ServerUrl url, @Nullable List<String> addresses, String otherwise) {
    if (addresses != null) {
      context.servers().resolved(url, addresses);
      anyNameResolved |= !url.isAddress();
      owner.resolved();
    }
    if (cancelled || !resolving.remove(url)) {
      return;
    }
    if (addresses == null) {
      owner.unresolved(
          url,
          new AttemptFailedException(
              AttemptFailedException.Kind.UNAVAILABLE, "host '" + url.host() + "' " + otherwise));
      if (!started) {
        addRemembered(url);
      }
    } else {
      addresses.forEach(address -> add(context.servers().endpoint(url, address)));
      List.copyOf(attempts.keySet()).stream()
          .filter(connection -> context.servers().isOutdated(connection.endpoint()))
          .forEach(this::reject);
    }
    if (started) {
      advance();
    } else if (resolving.isEmpty()) {
      begin();
    }
  }

  /** Among servers of equal rank, the order is random. */
  private void add(Endpoint endpoint) {
    waiting.add(context.random().nextInt(waiting.size() + 1), endpoint);
  }

  private void addRemembered(ServerUrl url) {
    context.servers().remembered(url).forEach(this::add);
  }

  private void begin() {
    if (!started) {
      started = true;
      resolving.forEach(this::addRemembered);
      advance();
    }
  }

  private void advance() {
    owner.cancelIfObsolete();
    if (cancelled || newest != null) {
      return;
    }
    Endpoint next = takeNext();
    // If other names resolve, this one may only belong to a server that is restarting.
    if (next != null && next.remembered() && !anyNameResolved) {
      context.servers().warnOfDns(next.url());
    }
    if (next != null && next.remembered() && !context.servers().canVerifyStore()) {
      waiting.clear(); // Only remembered addresses are left.
      next = null;
    }
    if (next == null) {
      owner.exhausted(this);
      return;
    }
    C connection = context.factory().create(next);
    newest = connection;
    attempts.put(connection, context.scheduler().clock().nanos());
    afterUnproven = context.servers().isUnproven(next);
    boolean brief =
        context.servers().isUnreachable(next)
            || (afterUnproven && waiting.stream().anyMatch(Endpoint::configured));
    awaitTurn(connection, brief ? interval.dividedBy(UNPROVEN_DIVISOR) : interval, 1);
    var timeout =
        context.after(context.timeout(), () -> failed(connection, new TimeoutException()));
    connection
        .open(owner.events(connection))
        .whenComplete(
            (health, failure) -> {
              timeout.cancel();
              context.mailbox().execute(() -> opened(connection, health, failure));
            });
  }

  /**
   * Alternates unproven and configured addresses, so that unreachable ones do not add up.
   * Remembered addresses come last.
   */
  private @Nullable Endpoint takeNext() {
    waiting.removeIf(endpoint -> seen.contains(endpoint.key()));
    waiting.removeIf(context.servers()::isOutdated);
    waiting.removeIf(owner::isRedundant);
    Endpoint next =
        waiting.stream()
            .min(
                Comparator.comparing(Endpoint::remembered)
                    .thenComparing(this::isBeingTried)
                    .thenComparing(each -> afterUnproven && !each.configured())
                    .thenComparingLong(context.servers()::rank))
            .orElse(null);
    if (next != null && next.remembered()) {
      // Not marked as seen: a late lookup may confirm the address, also for another store.
      waiting.removeIf(each -> each.remembered() && each.key().equals(next.key()));
    } else if (next != null) {
      waiting.remove(next);
      seen.add(next.key());
    }
    return next;
  }

  private boolean isBeingTried(Endpoint endpoint) {
    return attempts.keySet().stream()
        .anyMatch(each -> each.endpoint().key().equals(endpoint.key()));
  }

  private void awaitTurn(C connection, Duration delay, int intervals) {
    context.after(
        delay,
        () -> {
          if (newest != connection) {
            return;
          }
          boolean loggingIn =
              connection.progress() > 0
                  || (owner.waitsForGreeting() && isAcceptedByNode(connection));
          if (loggingIn && intervals < INTERVALS_AFTER_GREETING) {
            awaitTurn(connection, interval, intervals + 1);
          } else {
            if (connection.progress() == 0) {
              context.servers().failed(connection.endpoint());
            }
            newest = null;
            advance();
          }
        });
  }

  private void opened(C connection, @Nullable Health health, @Nullable Throwable failure) {
    if (failure != null) {
      failed(connection, failure);
    } else if (health != null && attempts.containsKey(connection)) {
      owner.connected(this, connection, health);
    }
  }

  private void failed(C connection, Throwable failure) {
    if (attempts.containsKey(connection)) {
      owner.failed(connection, failure);
      reject(connection);
    }
  }

  /** Returns whether the connection is still part of this round. */
  boolean contains(C connection) {
    return attempts.containsKey(connection);
  }

  /** Returns the time since an attempt of this round began. */
  Duration age(C connection) {
    long now = context.scheduler().clock().nanos();
    return Duration.ofNanos(now - attempts.getOrDefault(connection, now));
  }

  /** Removes a connection that the owner will use. The round continues unless it is cancelled. */
  void take(C connection) {
    attempts.remove(connection);
    if (newest == connection) {
      newest = null;
    }
    // Later, so that the owner can cancel first.
    context.mailbox().execute(this::advance);
  }

  /** Aborts a connection that is of no use, and continues. */
  void reject(C connection) {
    if (attempts.containsKey(connection)) {
      context.servers().failed(connection.endpoint());
      connection.abort();
      take(connection);
    }
  }

  /** Returns the number of attempts in progress that a server has greeted. */
  long logins() {
    return attempts.keySet().stream().filter(connection -> connection.progress() > 0).count();
  }

  /** Returns the attempts in progress that a node has accepted, if younger than {@code age}. */
  Stream<C> acceptedByNodes(Duration age) {
    return attempts.keySet().stream()
        .filter(connection -> isAcceptedByNode(connection) && age(connection).compareTo(age) < 0);
  }

  /** Behind any other address than a node's, the next attempt may reach another node. */
  private boolean isAcceptedByNode(C connection) {
    return connection.isAccepted() && context.servers().isNode(connection.endpoint().url());
  }

  /** Returns whether a result is still to come. */
  boolean isPending() {
    return !cancelled && !(attempts.isEmpty() && waiting.isEmpty() && resolving.isEmpty());
  }

  /** Like {@link #isPending}, but expects nothing more from a remembered address. */
  boolean expectsResult() {
    return isPending()
        && !(waiting.isEmpty()
            && resolving.isEmpty()
            && attempts.keySet().stream().allMatch(each -> each.endpoint().remembered()));
  }

  /** Aborts the attempts in progress and starts no more. */
  void cancel() {
    cancelled = true;
    newest = null;
    attempts.keySet().forEach(ServerConnection::abort);
    attempts.clear();
  }
}
