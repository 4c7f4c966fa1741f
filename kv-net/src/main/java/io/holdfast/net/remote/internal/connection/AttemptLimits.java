package io.holdfast.net.remote.internal.connection;

import io.holdfast.net.remote.internal.connection.ServerConnection.Endpoint;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Tells a {@link ServerSearch} when another connection attempt would only add to the servers' load.
 * Confined to the mailbox of its {@link Failover}. Each {@code limit} is that of {@link
 * FailoverTiming}.
 */
final class AttemptLimits<C extends ServerConnection> {
  /** Two slow logins mean overload rather than a failed server, so no further round starts. */
  private static final int MAX_LOGINS = 2;

  /** An election usually ends within this many limits of the outage that has caused it. */
  private static final int ELECTION_LIMITS = 4;

  private final ConnectRound.Context<C> context;
  private final List<ConnectRound<C>> rounds;
  private @Nullable Endpoint inUse;
  private long inUseNanos;
  private boolean inUseAfterOutage;

  /** The key of the node that last stopped responding, or empty. */
  private String silentNode = "";

  private long silentNanos;
  private boolean slowBeforeSilence;

  /** The URLs of the nodes at which a login has completed since then. */
  private final Set<String> reachedSinceSilence = new HashSet<>();

  /** {@code rounds} is the search's list of running rounds, which this class only reads. */
  AttemptLimits(ConnectRound.Context<C> context, List<ConnectRound<C>> rounds) {
    this.context = context;
    this.rounds = rounds;
  }

  /** Records the endpoint of the client's new connection. */
  void use(Endpoint endpoint, boolean afterOutage) {
    inUse = endpoint;
    inUseNanos = context.scheduler().clock().nanos();
    inUseAfterOutage = afterOutage;
  }

  /** Records a completed login, whether or not the connection is used. */
  void loggedIn(Endpoint endpoint) {
    if (context.servers().isNode(endpoint.url())
        && reachedSinceSilence.size() < context.servers().nodes()) {
      reachedSinceSilence.add(endpoint.url().toString());
    }
  }

  /** Records that the server in use has stopped responding. */
  void markSilent() {
    reachedSinceSilence.clear();
    silentNode = nodeInUse();
    slowBeforeSilence = context.slowness().isSlow();
    silentNanos = context.scheduler().clock().nanos();
  }

  /** Returns the number of attempts in progress that a server has greeted. */
  long logins() {
    return rounds.stream().mapToLong(ConnectRound::logins).sum();
  }

  /**
   * Returns whether another round may start. A hung node accepts too, so an attempt without a
   * greeting counts only briefly, and only after a closed connection. Any other fault has used up
   * that time before it was detected.
   */
  boolean allowsRound(boolean afterClose, Duration limit) {
    long ungreeted =
        afterClose ? countNodes(acceptedByNodes(limit).filter(each -> each.progress() == 0)) : 0;
    // A hung minority alone must not reach the limit on logins.
    long tolerated = Math.max(0, context.servers().nodes() / 2 - 1);
    return logins() + Math.max(0, ungreeted - tolerated) < MAX_LOGINS;
  }

  /** If so, one of those nodes is merely busy, or the cluster cannot work anyway. */
  boolean hasMajorityAccepted(Duration limit) {
    long others = countNodes(acceptedByNodes(limit).filter(each -> !isNodeInUse(each.endpoint())));
    return others > context.servers().nodes() / 2;
  }

  /** Returns whether the node has accepted an attempt that is still in progress. */
  boolean hasAccepted(Endpoint endpoint, Duration limit) {
    return acceptedByNodes(limit).anyMatch(each -> each.endpoint().key().equals(endpoint.key()));
  }

  /** Returns whether the node was just silent, and the client has reached a majority without it. */
  boolean isAvoidedAsSilent(Endpoint endpoint, Duration limit) {
    String url = endpoint.url().toString();
    long others = reachedSinceSilence.stream().filter(each -> !each.equals(url)).count();
    return endpoint.key().equals(silentNode)
        && wasSilentWithin(limit.multipliedBy(2))
        && others > context.servers().nodes() / 2;
  }

  /** Returns whether a node stopped responding that recently, so that an election is likely. */
  boolean wasSilentWithin(Duration time) {
    return !silentNode.isEmpty()
        && context.scheduler().clock().nanos() - silentNanos < time.toNanos();
  }

  /** If so, the login and the write that must follow are slow too, and leave no time to wait. */
  boolean wasSlowAndSilentWithin(Duration time) {
    return slowBeforeSilence && wasSilentWithin(time);
  }

  /**
   * Returns whether the node is in use, and either has just replaced a failed one or the servers
   * are slow. Otherwise it may be an isolated leader, and shorter searches would use up their short
   * pauses before its successor is elected.
   */
  boolean isAvoidedAsInUse(Endpoint endpoint, Duration limit) {
    long age = context.scheduler().clock().nanos() - inUseNanos;
    boolean tookOver = inUseAfterOutage && age < limit.toNanos() * ELECTION_LIMITS;
    return isNodeInUse(endpoint) && (tookOver || context.slowness().isSlow());
  }

  private boolean isNodeInUse(Endpoint endpoint) {
    return endpoint.key().equals(nodeInUse());
  }

  /** Returns the key of the current endpoint, or an empty string unless it is one node's. */
  private String nodeInUse() {
    return inUse != null && context.servers().isNode(inUse.url()) ? inUse.key() : "";
  }

  private Stream<C> acceptedByNodes(Duration limit) {
    Duration age = limit.multipliedBy(context.slowness().isSlow() ? 2 : 1);
    return rounds.stream().flatMap(round -> round.acceptedByNodes(age));
  }

  private long countNodes(Stream<C> attempts) {
    return attempts.map(each -> each.endpoint().url().toString()).distinct().count();
  }
}
