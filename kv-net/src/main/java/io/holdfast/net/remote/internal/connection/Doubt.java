package io.holdfast.net.remote.internal.connection;

import io.holdfast.kv.internal.Durations;
import io.holdfast.net.remote.internal.connection.LinkChoice.Move;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Knows on which links something is overdue, and collects the answers by which {@link LinkChoice}
 * judges them. Confined to the pool's mailbox.
 */
final class Doubt {
  private final PoolContext<?> context;
  private final Dialer<?> dialer;
  private final KnownServers servers;
  private Overdue overdue;
  private long overdueUntilNanos;

  /** The failovers since calls were last answered in time. */
  private int failovers;

  private long activatedNanos;

  /** When the active link could first have answered a write. */
  private long servingNanos;

  Doubt(PoolContext<?> context, Dialer<?> dialer, KnownServers servers) {
    this.context = context;
    this.dialer = dialer;
    this.servers = servers;
    Duration limit = FailoverTiming.limit(context.options(), null);
    this.overdue = new Overdue(limit, Duration.ZERO, Duration.ZERO, 0);
    this.overdueUntilNanos = context.now();
  }

  /** Records a report, which is repeated for as long as a call is overdue. */
  void overdue(Overdue report) {
    overdue = report;
    overdueUntilNanos = context.now() + FailoverTiming.interval(report.limit()).toNanos() * 3 / 2;
  }

  /** Returns the report of an overdue call, or null if there is none now. */
  @Nullable Overdue waiting() {
    return context.now() - overdueUntilNanos < 0 ? overdue : null;
  }

  /** Doubts an open link until it answers that it is ready, or has had time to be left. */
  void suspect(Link<?> link) {
    link.health().suspect(patience().multipliedBy(3));
  }

  /** After a failover, the new link is in doubt too, because its state may be old. */
  void activated(Link<?> link, boolean failover) {
    activatedNanos = context.now();
    servingNanos = activatedNanos;
    if (failover) {
      failovers++;
      suspect(link);
    }
  }

  /** Returns whether the node has yet to say, after a failover, that it has a leader. */
  boolean awaitsLeader(Link<?> active) {
    return failovers > 0 && isSuspect(active) && active.health().isAsking();
  }

  /** Returns whether a call or a watch on the active link is overdue, and updates the timing. */
  boolean concerns(Link<?> active) {
    if (waiting() == null && !isSuspect(active)) {
      overdue = overdue.settled();
      failovers = 0;
      return false;
    }
    // A write that has waited for an election says nothing against the node.
    if (active.state().waiting().compareTo(patience().dividedBy(3)) >= 0) {
      servingNanos = context.now();
    }
    return true;
  }

  static boolean isSuspect(Link<?> link) {
    return link.isOpen() && link.health().isSuspect();
  }

  /** Questions an open link, and the others if it is in trouble. Returns where to go instead. */
  Optional<Move> examine(Link<?> link, Link<?> active) {
    Duration patience = patience();
    boolean stalled = link.equals(active) && isStalled();
    boolean troubled = stalled || link.state().isTroubledFor(patience.dividedBy(3));
    // A node withholds heartbeats only once it knows that it is cut off, and can say so at once.
    boolean wait = waiting() != null || failovers > 0;
    for (Link<?> each : troubled ? dialer.open().toList() : List.of(link)) {
      // A link that was opened in need is no spare yet, which a full node would close.
      boolean spare = !each.equals(active) && each.health().isDeclaredSpare();
      each.health().askEvery(patience.dividedBy(2), spare, wait);
    }
    return LinkChoice.whenOverdue(link.state(), dialer.statesBeside(link), patience, stalled);
  }

  /** Returns whether the doubted active link is in trouble, and no other link gives hope. */
  boolean needsAnotherLink(Link<?> active) {
    Duration half = patience().dividedBy(2);
    List<LinkState> others = dialer.statesBeside(active);
    return context.hasPassed(half, activatedNanos)
        && (active.state().isTroubledFor(half) || isStalled())
        && others.stream().noneMatch(other -> givesHope(other, patience()));
  }

  /** A node that waits for a leader gets more time, because a login would slow the election. */
  private static boolean givesHope(LinkState link, Duration patience) {
    return link.usable()
        && link.ready()
        && link.silence().compareTo(patience.dividedBy(2)) < 0
        && link.waiting().compareTo(patience.multipliedBy(2)) < 0;
  }

  /**
   * Returns whether a new connection to the address of an open link may do better. A firewall may
   * have dropped the old one, and a load balancer may choose another node.
   */
  boolean isReplaceable(Link<?> link, Link<?> active) {
    LinkState state = link.state();
    boolean stalled = link.equals(active) && isStalled();
    if (state.silence().compareTo(patience()) >= 0
        || (stalled && link.health().isUnconfirmedFor(patience()))) {
      return true;
    }
    return !servers.isNode(link.endpoint().url()) && (stalled || state.isTroubledFor(patience()));
  }

  Duration limit() {
    return overdue.limit();
  }

  Duration patience() {
    return FailoverTiming.patience(overdue, failovers);
  }

  private boolean isStalled() {
    Duration stall = Durations.min(overdue.writeStall(), context.since(servingNanos));
    return waiting() != null
        && stall.compareTo(FailoverTiming.stallLimit(overdue, patience())) >= 0;
  }
}
