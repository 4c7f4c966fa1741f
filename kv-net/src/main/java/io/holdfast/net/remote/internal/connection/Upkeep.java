package io.holdfast.net.remote.internal.connection;

import static java.util.Objects.requireNonNull;

import io.holdfast.net.remote.RemoteOptions;
import io.holdfast.net.remote.internal.login.ServerUrl;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * What a pool does only once all has been well for a while: it follows the leader, moves watches
 * off it, and keeps spare links. Confined to the pool's mailbox.
 */
final class Upkeep<C extends ServerConnection> {
  private static final Duration CALM_AFTER_TROUBLE = Duration.ofSeconds(10);
  private static final Duration JITTER = Duration.ofSeconds(1);
  private static final Duration ACTIVE_IDLE = Duration.ofSeconds(2);
  private static final Duration SPARE_IDLE = Duration.ofSeconds(15);

  private final PoolContext<C> context;
  private final Dialer<C> dialer;
  private final KnownServers servers;
  private @Nullable Link<C> forWatches;
  private long dueNanos;

  Upkeep(PoolContext<C> context, Dialer<C> dialer, KnownServers servers) {
    this.context = context;
    this.dialer = dialer;
    this.servers = servers;
    this.dueNanos = context.now();
  }

  boolean isDue() {
    return context.now() - dueNanos >= 0;
  }

  /** A short command then ends before it has opened spares. */
  void postponeAtStart() {
    postpone(JITTER, JITTER.multipliedBy(2));
  }

  void postponeAfterTrouble() {
    postpone(CALM_AFTER_TROUBLE, CALM_AFTER_TROUBLE.dividedBy(2));
  }

  /** Spreads out the reactions to what all clients learn at once. */
  void postponeAfterAnnouncement() {
    postpone(Duration.ZERO, JITTER);
  }

  private void postpone(Duration least, Duration jitter) {
    long until = context.now() + least.toNanos() + context.random().nextLong(jitter.toNanos());
    dueNanos = until - dueNanos > 0 ? until : dueNanos;
  }

  /** Returns the leader's URL, if that is another node and the options ask to follow it. */
  Optional<ServerUrl> leaderToFollow(Link<C> active) {
    RemoteOptions options = context.options();
    return options.followsLeader() && active.state().role() == LinkState.Role.FOLLOWER
        ? servers
            .urlOf(active.health().last().leader())
            .filter(leader -> options.prefersLeader() || servers.isConfigured(leader))
        : Optional.empty();
  }

  /** Returns the link that has the watches, or null before they were first placed. */
  @Nullable Link<C> forWatches() {
    return forWatches;
  }

  /** Applies {@link WatchPlacement}, also during trouble, and returns the chosen link. */
  Link<C> placeWatches(Link<C> active, boolean calm) {
    String place =
        WatchPlacement.choose(
            forWatches == null ? null : forWatches.id(),
            active.state(),
            hasSpares(active) ? dialer.statesBeside(active) : List.of(),
            calm);
    forWatches = place.equals(active.id()) ? active : dialer.link(place);
    return forWatches;
  }

  void keepSpares(Link<C> active) {
    int wanted = hasSpares(active) ? Dialer.MAX_LINKS : 1;
    dialer.keep(wanted, List.of(active, requireNonNull(forWatches)));
    active.health().maintain(ACTIVE_IDLE, false);
    dialer
        .open()
        .filter(link -> !link.equals(active))
        .forEach(spare -> spare.health().maintain(SPARE_IDLE, true));
  }

  /** Other servers would count a spare against their limit, and refuse a client instead. */
  private boolean hasSpares(Link<C> active) {
    C connection = active.connection();
    return connection != null
        && connection.identity().evictsSpares()
        && connection.advertised().size() > 1;
  }
}
