package io.holdfast.net.remote.internal.connection;

import static java.util.Objects.requireNonNull;

import io.holdfast.kv.internal.Durations;
import io.holdfast.kv.internal.logging.Log;
import io.holdfast.kv.internal.time.Backoff;
import io.holdfast.net.remote.internal.connection.ServerConnection.Endpoint;
import io.holdfast.net.remote.internal.connection.ServerConnection.Health;
import java.time.Duration;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/**
 * One address of a server, with at most one open connection and one attempt to open another.
 * Confined to the pool's mailbox.
 */
final class Link<C extends ServerConnection> {
  /** Decides about, and hears of, the connections of all links. */
  interface Owner<C extends ServerConnection> {
    /** Returns what a server must confirm at the login. */
    SeenRevisions seen();

    /** Returns why a server that has answered must not be used, or null. */
    @Nullable AttemptFailedException refusal(Endpoint endpoint, Health health);

    /** Returns false if an acceptable server that has answered the login must wait its turn. */
    boolean wants(Link<C> link, Health health);

    void attemptFailed(C connection, Throwable failure);

    /** Reports that the node of an open link has announced the cluster's members. */
    void advertised(Link<C> link);

    /** Closes a connection once the replies that are on their way have had time to arrive. */
    void retire(C connection);
  }

  private static final Log log = Log.of(Link.class);

  /** How long a link that was left is avoided, unless the cluster announces a change. */
  private static final Duration AVOIDED_FOR = Duration.ofMinutes(1);

  private static final int MAX_DOUBLINGS = 16;

  private final PoolContext<C> context;
  private final Owner<C> owner;
  private final String id;
  private final Backoff deniedBackoff;
  private Endpoint endpoint;

  private @Nullable C open;
  private @Nullable LinkHealth health;
  private @Nullable C attempt;
  private boolean needed;

  /** When the attempt began, or else when a connection last opened or ended. */
  private long changedNanos;

  private long openedNanos;
  private long avoidedUntilNanos;
  private int failures;
  private double jitter = 1;
  private boolean tried;
  private String serverId = "";

  Link(PoolContext<C> context, Owner<C> owner, Endpoint endpoint) {
    this.context = context;
    this.owner = owner;
    this.id = endpoint.id();
    this.endpoint = endpoint;
    this.changedNanos = context.now();
    this.avoidedUntilNanos = changedNanos;
    this.deniedBackoff =
        new Backoff(Duration.ofSeconds(2), Duration.ofSeconds(30), context.random());
  }

  String id() {
    return id;
  }

  /** Returns where the next attempt would go. */
  Endpoint endpoint() {
    return endpoint;
  }

  void update(Endpoint current) {
    endpoint = current;
  }

  @Nullable C connection() {
    return open;
  }

  boolean isOpen() {
    return open != null;
  }

  /** Call only while the link is open. */
  LinkHealth health() {
    return requireNonNull(health);
  }

  LinkState state() {
    return health == null ? LinkState.closed(id) : health.state(id, isAvoided());
  }

  /** Returns the ID of the server that the address last led to, or an empty string. */
  String serverId() {
    return serverId;
  }

  /** Returns whether a connection has ever opened or failed. */
  boolean wasTried() {
    return tried;
  }

  /** Returns the number of attempts that have failed in a row. */
  int failures() {
    return failures;
  }

  @Nullable C attempt() {
    return attempt;
  }

  /** Returns the age of the attempt, or else the time since a connection opened or ended. */
  Duration sinceChange() {
    return context.since(changedNanos);
  }

  /** Returns whether an attempt may start, given the bounds of the backoff after failures. */
  boolean isDue(Duration firstPause, Duration longestPause) {
    if (attempt != null || failures == 0) {
      return attempt == null;
    }
    Duration pause = firstPause.multipliedBy(1L << Math.min(failures - 1, MAX_DOUBLINGS));
    long nanos = (long) (Durations.min(pause, longestPause).toNanos() * jitter);
    return context.now() - changedNanos >= nanos;
  }

  /** Ends the backoff, because the client has a new need for the link. */
  void forgetFailures() {
    failures = 0;
  }

  void avoid() {
    avoidedUntilNanos = context.now() + AVOIDED_FOR.toNanos();
  }

  void pardon() {
    avoidedUntilNanos = context.now();
  }

  boolean isAvoided() {
    return context.now() - avoidedUntilNanos < 0;
  }

  /** Returns whether the latest attempt began while no other link served. */
  boolean wasNeeded() {
    return needed;
  }

  /** Returns whether there is an attempt that began while another link served. */
  boolean dialsWithoutNeed() {
    return attempt != null && !needed;
  }

  /** Starts an attempt because no link serves. */
  void dialInNeed() {
    dial(false);
    needed = true;
  }

  void dial(boolean spare) {
    needed = false;
    C connection = context.factory().create(endpoint);
    attempt = connection;
    changedNanos = context.now();
    connection
        .open(new Events(connection), owner.seen(), spare)
        .whenComplete(
            (found, failure) -> context.onEvent(() -> dialed(connection, spare, found, failure)));
  }

  private void dialed(
      C connection, boolean spare, @Nullable Health found, @Nullable Throwable failure) {
    if (!connection.equals(attempt)) {
      return;
    }
    Throwable problem = found == null ? failure : owner.refusal(connection.endpoint(), found);
    if (found == null || problem != null) {
      failAttempt(requireNonNull(problem));
    } else if (improvesOnOpen(connection, found) && owner.wants(this, found)) {
      if (open != null) {
        owner.retire(open);
      }
      attempt = null;
      open = connection;
      health = new LinkHealth(context, connection, found, spare);
      serverId = connection.serverId();
      tried = true;
      openedNanos = context.now();
      changedNanos = openedNanos;
    } else {
      cancelAttempt();
    }
  }

  /** A connection that works is replaced only if a load balancer has led to a better node. */
  private boolean improvesOnOpen(C connection, Health found) {
    return open == null
        || health().isUnconfirmedFor(sinceChange())
        || (found.ready() && !connection.serverId().equals(serverId));
  }

  private void failAttempt(Throwable failure) {
    C connection = requireNonNull(attempt);
    cancelAttempt();
    owner.attemptFailed(connection, failure);
  }

  /** Aborts the attempt, if there is one, and counts it as failed. */
  void cancelAttempt() {
    C connection = attempt;
    if (connection != null) {
      attempt = null;
      countFailure();
      connection.abort();
    }
  }

  private void countFailure() {
    failures++;
    tried = true;
    jitter = 0.5 + context.random().nextDouble();
    changedNanos = context.now();
  }

  /**
   * Ends an attempt that has timed out, and a connection that is faulty or no longer acceptable.
   */
  void inspect(Duration patience) {
    if (attempt != null && context.hasPassed(context.attemptTimeout(), changedNanos)) {
      failAttempt(new TimeoutException());
    }
    C connection = open;
    if (connection == null) {
      return;
    }
    AttemptFailedException refusal = owner.refusal(connection.endpoint(), health().last());
    String fault = refusal == null ? health().fault(patience) : refusal.getMessage();
    if (fault != null) {
      reset(fault);
    }
    if (refusal != null) {
      owner.attemptFailed(connection, refusal);
    }
  }

  /** Resets the connection, so that nothing unsent arrives later. */
  void reset(String cause) {
    C connection = detach();
    if (connection != null) {
      log.info("Disconnected from {}: {}", endpoint.url(), cause);
      connection.abort();
    }
  }

  /** Closes a connection that the client does not need. */
  void retire() {
    C connection = detach();
    if (connection != null) {
      countFailure();
      owner.retire(connection);
    }
  }

  /** Leaves the link closed, and returns its connection, which the caller must end. */
  @Nullable C detach() {
    C connection = open;
    open = null;
    health = null;
    if (connection != null && attempt == null) {
      // A server that closes each connection at once must not cause a tight loop.
      failures = context.hasPassed(FailoverTiming.DEFAULT, openedNanos) ? 0 : failures + 1;
      changedNanos = context.now();
    }
    return connection;
  }

  private final class Events implements ServerConnection.Events {
    private final C connection;

    Events(C connection) {
      this.connection = connection;
    }

    @Override
    public void closed() {
      context.onEvent(() -> resetIfOpen("the connection was closed"));
    }

    @Override
    public void advertised() {
      whileOpen(() -> {
        health().markOutdated();
        owner.advertised(Link.this);
      });
    }

    @Override
    public void draining() {
      whileOpen(() -> health().markDraining());
    }

    /** A server checks permissions only when subscribing, so a correction needs a new login. */
    @Override
    public void repliesDenied() {
      context.onEvent(() ->
          context.after(deniedBackoff.next(), () -> resetIfOpen("it may not receive replies")));
    }

    private void resetIfOpen(String cause) {
      if (connection.equals(open)) {
        reset(cause);
      }
    }

    private void whileOpen(Runnable change) {
      context.onEvent(() -> {
        if (connection.equals(open)) {
          change.run();
        }
      });
    }
  }
}
