package io.holdfast.net.remote.internal.connection;

import io.holdfast.net.remote.internal.login.ServerUrl;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import org.slf4j.event.Level;

/**
 * Decides when a client changes its link. A link is left only for one that is known to be better,
 * so a client stays where it is while all nodes are slow.
 *
 * <p>{@link LinkPool} makes two more changes, which need no choice: to a new connection at the same
 * address ({@link Doubt#isReplaceable}), and to a restored store ({@link RestoreWait}). {@link
 * Link#inspect} closes a link that is faulty or refused.
 */
final class LinkChoice {
  /** Why a link is left. */
  enum Reason {
    CLOSED("the connection to %s was lost, or that server is shutting down", Level.INFO),
    SILENT("%s stopped responding", Level.WARN),
    UNREADY("%s cannot reach a leader, has a full disk or is shutting down", Level.WARN),
    STALLED("%s did not confirm a write in time", Level.WARN),
    REDIALED("the previous connection to %s did not serve", Level.WARN),
    REPLACED("the store was restored, and %s no longer serves it", Level.INFO),
    FOLLOWER("%s is not the leader", Level.INFO);

    private final String text;
    private final Level level;

    Reason(String text, Level level) {
      this.text = text;
      this.level = level;
    }

    String describe(ServerUrl previous) {
      return text.replace("%s", previous.toString());
    }

    Level level() {
      return level;
    }
  }

  /** A change to the link with the ID {@code to}. */
  record Move(String to, Reason reason) {}

  private static final Comparator<LinkState> BEST_FIRST =
      Comparator.comparing((LinkState link) -> !link.ready())
          .thenComparing(LinkState::avoided)
          .thenComparing(LinkState::silence);

  private LinkChoice() {}

  /** A link that has closed, or whose node is shutting down, is left for any other. */
  static Optional<Move> afterClose(LinkState own, List<LinkState> others) {
    return own.usable() ? Optional.empty() : best(others, other -> true, Reason.CLOSED);
  }

  /**
   * Judges a link on which a call or a heartbeat is overdue.
   *
   * @param patience see {@link FailoverTiming#patience}
   * @param stalled whether writes have stayed unanswered for longer than that
   */
  static Optional<Move> whenOverdue(
      LinkState own, List<LinkState> others, Duration patience, boolean stalled) {
    if (own.silence().compareTo(patience) >= 0) {
      // Any node that is alive will do, because it holds requests until there is a leader.
      return best(others, other -> other.sinceHeard().compareTo(patience) < 0, Reason.SILENT);
    }
    if (!own.ready() && own.waiting().isZero()) {
      return best(others, other -> serves(other, patience), Reason.UNREADY);
    }
    // All nodes wait for an election, and then answer in any order. So allow for a head start.
    Predicate<LinkState> servedEarlier =
        other ->
            serves(other, patience) && other.sinceAnswer().compareTo(patience.dividedBy(5)) >= 0;
    if (own.waiting().compareTo(patience) >= 0) {
      return best(others, servedEarlier, Reason.UNREADY);
    }
    // If requests do reach the leader, a follower would only forward them to the same place.
    // A stall itself causes announcements, so they must not count as a change of leader.
    boolean reachesLeader =
        own.lastRole() == LinkState.Role.LEADER && own.sinceAnswer().compareTo(patience) < 0;
    Predicate<LinkState> independent =
        other -> !reachesLeader || other.lastRole() != LinkState.Role.FOLLOWER;
    return stalled && own.waiting().isZero()
        ? best(others, servedEarlier.and(independent), Reason.STALLED)
        : Optional.empty();
  }

  /** While all is well, a client that follows the leader leaves a follower. */
  static Optional<Move> whenCalm(LinkState own, List<LinkState> others) {
    return own.role() == LinkState.Role.FOLLOWER
        ? best(
            others,
            other -> other.role() == LinkState.Role.LEADER && !other.avoided(),
            Reason.FOLLOWER)
        : Optional.empty();
  }

  /** Returns whether the node has just said that it is ready. */
  private static boolean serves(LinkState link, Duration patience) {
    return link.sinceAnswer().compareTo(patience) < 0 && !link.isTroubledFor(patience.dividedBy(3));
  }

  private static Optional<Move> best(
      List<LinkState> links, Predicate<LinkState> suitable, Reason reason) {
    return links.stream()
        .filter(link -> link.usable() && suitable.test(link))
        .min(BEST_FIRST)
        .map(link -> new Move(link.id(), reason));
  }
}
