package io.holdfast.net.remote.internal.connection;

import io.holdfast.kv.internal.Durations;
import io.holdfast.net.remote.internal.connection.ServerConnection.Endpoint;
import io.holdfast.net.remote.internal.login.ServerUrl;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Has a {@link Link} for each known address, and decides which of them to open and close. Confined
 * to the pool's mailbox.
 */
final class Dialer<C extends ServerConnection> {
  /** Any three nodes of up to five include one of the majority. */
  static final int MAX_LINKS = 3;

  /** Two slow logins mean overload rather than a failed server, and a third would add to it. */
  private static final int MAX_LOGINS = 2;

  private static final Duration FIRST_SPARE_PAUSE = Duration.ofSeconds(2);
  private static final Duration LONGEST_SPARE_PAUSE = Duration.ofSeconds(30);

  /** Limits the connections that clients make while the whole cluster is unready. */
  private static final Duration LONGEST_PAUSE_WHILE_CONNECTED = Duration.ofSeconds(8);

  /** After this time without need, failed addresses are tried again at once. */
  private static final Duration NEW_INCIDENT_AFTER = Duration.ofSeconds(10);

  private final PoolContext<C> context;
  private final Link.Owner<C> owner;
  private final KnownServers servers;
  private final AddressBook book;
  private final List<Link<C>> links = new ArrayList<>();
  private long neededNanos;
  private boolean wasConnected;

  Dialer(PoolContext<C> context, Link.Owner<C> owner, KnownServers servers, AddressBook book) {
    this.servers = servers;
    this.context = context;
    this.owner = owner;
    this.book = book;
    this.neededNanos = context.now();
  }

  /** Returns the links in an order that is random, so that clients spread over the nodes. */
  List<Link<C>> links() {
    return links;
  }

  Stream<Link<C>> open() {
    return links.stream().filter(Link::isOpen);
  }

  Link<C> link(String id) {
    return links.stream().filter(link -> link.id().equals(id)).findAny().orElseThrow();
  }

  /** Returns the states of the other open links. */
  List<LinkState> statesBeside(Link<?> link) {
    return open().filter(other -> !other.equals(link)).map(Link::state).toList();
  }

  /** Ends what is faulty, or at an address that a late lookup has contradicted. */
  void inspect(Duration patience) {
    for (Link<C> link : links) {
      link.inspect(patience);
      C attempt = link.attempt();
      if (attempt != null && book.isOutdated(attempt.endpoint())) {
        link.cancelAttempt();
      }
      C connection = link.connection();
      if (connection != null && book.isOutdated(connection.endpoint())) {
        link.reset("its name now leads to another address");
        // This is still the same incident. Another lookup might give yet another answer.
        wasConnected = false;
      }
    }
  }

  /** Returns the links whose addresses are current. The others end with their connections. */
  private List<Link<C>> refresh(Duration maxAge) {
    book.refresh(maxAge);
    var current = new ArrayList<Link<C>>();
    for (Endpoint endpoint : book.endpoints()) {
      Link<C> link =
          links.stream()
              .filter(each -> each.id().equals(endpoint.id()))
              .findAny()
              .orElseGet(() -> add(endpoint));
      link.update(endpoint);
      current.add(link);
    }
    links.removeIf(link -> !current.contains(link) && !link.isOpen() && link.attempt() == null);
    return links.stream().filter(current::contains).toList();
  }

  private Link<C> add(Endpoint endpoint) {
    var link = new Link<>(context, owner, endpoint);
    links.add(context.random().nextInt(links.size() + 1), link);
    return link;
  }

  /** Tries each configured address once. Returns false when all have failed. */
  boolean dialFirst() {
    Duration timeout = context.attemptTimeout();
    Duration interval = FailoverTiming.interval(FailoverTiming.DEFAULT);
    List<Link<C>> untried =
        refresh(timeout).stream()
            .filter(link -> link.failures() == 0 && !link.endpoint().remembered())
            .toList();
    if (!book.expectsAnswer(interval)) {
      dialNext(untried.stream().filter(link -> link.attempt() == null), FailoverTiming.DEFAULT);
    }
    return !untried.isEmpty() || book.expectsAnswer(timeout);
  }

  /**
   * Opens further connections, because the client has none that serves.
   *
   * @param waiting the report of an overdue call, or null if no call waits
   * @param replaceable the open links at whose address a new connection may do better
   */
  void search(@Nullable Overdue waiting, Predicate<Link<C>> replaceable) {
    boolean connected = open().findAny().isPresent();
    if (context.hasPassed(NEW_INCIDENT_AFTER, neededNanos) || (wasConnected && !connected)) {
      book.refresh(Duration.ZERO);
      // Not a needed link that has just closed, whose server may close each connection at once.
      // A server that has refused a spare may still accept a needed link.
      links.stream()
          .filter(link ->
              !link.wasNeeded() || link.sinceChange().compareTo(FailoverTiming.DEFAULT) >= 0)
          .forEach(Link::forgetFailures);
    }
    wasConnected = connected;
    neededNanos = context.now();
    Duration limit = waiting == null ? FailoverTiming.DEFAULT : waiting.limit();
    Duration interval = FailoverTiming.interval(limit);
    List<Link<C>> current = refresh(FailoverTiming.DEFAULT.dividedBy(3));
    book.warnOfFailure(interval);
    open().filter(replaceable.negate()).forEach(Link::cancelAttempt);
    if (waiting != null) {
      current.forEach(link -> cancelIfNotGreeted(link, waiting));
      // The fault may have cut such a login off, and it would block its address until the timeout.
      current.stream()
          .filter(link -> link.dialsWithoutNeed() && isLoggingIn(link))
          .filter(link -> link.sinceChange().compareTo(limit) >= 0)
          .forEach(link -> {
            link.cancelAttempt();
            link.forgetFailures(); // Its server has greeted, so it needs no backoff.
          });
    }
    Duration first = connected ? interval : context.options().firstBackoff();
    Duration longest = connected ? LONGEST_PAUSE_WHILE_CONNECTED : longestPause(waiting);
    dialNext(
        current.stream()
            .filter(
                link -> link.isOpen() ? replaceable.test(link) : !hasWorkingTwin(link, replaceable))
            .filter(link -> link.isDue(first, longest) && book.mayDial(link.endpoint(), interval)),
        limit);
  }

  private Duration longestPause(@Nullable Overdue waiting) {
    Duration longest = context.options().longestBackoff();
    return waiting == null ? longest : Durations.min(longest, waiting.limit());
  }

  /**
   * A load balancer may have chosen a hung node, and the next attempt another. A node at its own
   * address is more likely busy. The wait doubles, so that a distant server gets its time too.
   */
  private void cancelIfNotGreeted(Link<C> link, Overdue waiting) {
    C attempt = link.attempt();
    Duration least =
        servers.isNode(link.endpoint().url())
            ? waiting.limit().multipliedBy(3).dividedBy(2)
            : waiting.limit().dividedBy(3);
    Duration usual = Durations.max(least, waiting.delay().multipliedBy(2));
    if (attempt != null
        && attempt.progress() == 0
        && link.sinceChange().compareTo(usual.multipliedBy(1L << Math.min(link.failures(), 4)))
            >= 0) {
      link.cancelAttempt();
    }
  }

  /** Starts one attempt, once those before it have had their turn. */
  private void dialNext(Stream<Link<C>> candidates, Duration limit) {
    List<Link<C>> dialing = links.stream().filter(link -> link.attempt() != null).toList();
    if (dialing.stream().filter(Dialer::isLoggingIn).count() < MAX_LOGINS
        && dialing.stream()
            .allMatch(link -> link.sinceChange().compareTo(turn(link, limit)) >= 0)) {
      candidates.min(mostPromisingFirst()).ifPresent(Link::dialInNeed);
    }
  }

  /** A login is costly, whereas an advertised address may be unreachable from here. */
  private static Duration turn(Link<?> link, Duration limit) {
    if (isLoggingIn(link)) {
      return limit;
    }
    return FailoverTiming.interval(limit).dividedBy(isUnproven(link) ? 3 : 1);
  }

  private static boolean isLoggingIn(Link<?> link) {
    ServerConnection attempt = link.attempt();
    return attempt != null && attempt.progress() > 0;
  }

  private static boolean isUnproven(Link<?> link) {
    return !link.endpoint().configured() && link.serverId().isEmpty();
  }

  private Comparator<Link<C>> mostPromisingFirst() {
    return Comparator.comparing((Link<C> link) -> link.endpoint().remembered())
        .thenComparing(link -> link.wasTried() && isUnproven(link))
        .thenComparingInt(Link::failures)
        .thenComparing(Link::wasTried)
        .thenComparing(link -> !link.endpoint().configured())
        .thenComparing(link -> link.wasTried() ? link.sinceChange().negated() : Duration.ZERO);
  }

  /** Returns whether the address last led to a node that another link reaches. */
  private boolean hasWorkingTwin(Link<C> link, Predicate<Link<C>> failing) {
    return open()
        .anyMatch(other -> other.serverId().equals(link.serverId()) && !failing.test(other));
  }

  /** Aborts the attempts to replace a connection, which are no longer needed. */
  void endSearch() {
    wasConnected = true;
    open().forEach(Link::cancelAttempt);
  }

  /** Returns whether all other addresses have failed since the client began to need a link. */
  boolean hasFailedAtAllBut(Link<?> excepted) {
    return !book.expectsAnswer(FailoverTiming.interval(FailoverTiming.DEFAULT))
        && links.stream()
            .filter(link -> !link.equals(excepted))
            .allMatch(link -> link.failures() > 0 || !book.mayDial(link.endpoint(), Duration.ZERO));
  }

  /** Opens a link to the leader unless there is one. Returns whether that may still succeed. */
  boolean dialLeader(ServerUrl leader) {
    List<Link<C>> own =
        refresh(FIRST_SPARE_PAUSE).stream()
            .filter(link -> link.endpoint().url().isSameServer(leader))
            .toList();
    if (own.stream().anyMatch(link -> link.isOpen() || link.isAvoided())) {
      return false;
    }
    if (own.stream().allMatch(link -> link.attempt() == null)) {
      nextSpare(own).ifPresent(link -> link.dial(false));
    }
    return own.stream().anyMatch(link -> link.attempt() != null)
        || book.expectsAnswer(FailoverTiming.DEFAULT);
  }

  /**
   * Opens or closes links until {@code wanted} nodes have one each.
   *
   * @param kept the links that are closed last, of which the first is never closed
   */
  void keep(int wanted, List<Link<C>> kept) {
    Set<String> nodes = new HashSet<>();
    List<Link<C>> byValue =
        Stream.concat(
                kept.stream(), open().sorted(Comparator.comparing(link -> !link.state().ready())))
            .distinct()
            .filter(Link::isOpen)
            .toList();
    for (Link<C> link : byValue) {
      if (nodes.size() == wanted || !nodes.add(link.serverId())) {
        link.retire();
      }
    }
    // An unreachable address must not keep the others waiting for its timeout.
    long dialing =
        links.stream()
            .filter(link -> link.attempt() != null)
            .filter(link ->
                isLoggingIn(link) || link.sinceChange().compareTo(FailoverTiming.DEFAULT) < 0)
            .count();
    for (long count = nodes.size() + dialing; count < wanted; count++) {
      nextSpare(refresh(LONGEST_SPARE_PAUSE)).ifPresent(link -> link.dial(true));
    }
  }

  private Optional<Link<C>> nextSpare(List<Link<C>> candidates) {
    return candidates.stream()
        .filter(link -> !link.isOpen() && !hasWorkingTwin(link, any -> false))
        .filter(link -> link.isDue(FIRST_SPARE_PAUSE, LONGEST_SPARE_PAUSE))
        .filter(link -> book.mayDial(link.endpoint(), FailoverTiming.DEFAULT))
        .min(mostPromisingFirst());
  }
}
