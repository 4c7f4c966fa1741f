package io.holdfast.net.server.internal.connection;

import io.holdfast.net.access.Permissions;
import io.holdfast.net.access.SubjectRules;
import io.holdfast.net.internal.wire.Subjects;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A client subscription. Its delivery count is confined to the connection's event loop; the other
 * properties are immutable.
 */
final class Subscription {
  /** Starts at random, so that a message for a previous process matches no subscription. */
  private static final AtomicLong IDS = new AtomicLong(ThreadLocalRandom.current().nextLong());

  /** Tells other nodes, among the deny rules, that the subscriber is a restricted user. */
  private static final String RESTRICTED = "$HOLDFAST.RESTRICTED";

  private final long id = IDS.incrementAndGet();
  private final Receiver connection;
  private final String pattern;
  private final @Nullable String queue;
  private final String sid;
  private final List<String> denied;
  private final @Nullable Permissions filter;
  private final int specificity;

  private final boolean restricted;
  private long delivered;
  private long max = Long.MAX_VALUE;
  private Runnable whenExhausted = () -> {};

  /** Creates the subscription of a client of this node. */
  Subscription(
      Receiver connection,
      String pattern,
      @Nullable String queue,
      String sid,
      Permissions permissions) {
    this(connection, pattern, queue, sid, denied(permissions, pattern));
  }

  /** Creates the subscription of a client of another node, which has sent its {@link #denied}. */
  Subscription(Receiver route, String pattern, @Nullable String queue, List<String> denied) {
    this(route, pattern, queue, "", denied);
  }

  private Subscription(
      Receiver connection,
      String pattern,
      @Nullable String queue,
      String sid,
      List<String> denied) {
    var rules = new Permissions(SubjectRules.NONE, new SubjectRules(List.of(">"), denied), false);
    this.connection = connection;
    this.denied = rules.subscribe().deny();
    this.filter = rules.filters(pattern) ? rules : null;
    this.restricted = denied.contains(RESTRICTED);
    this.specificity = specificity(pattern);
    this.pattern = pattern;
    this.queue = queue;
    this.sid = sid;
  }

  private static List<String> denied(Permissions permissions, String pattern) {
    return permissions.isAll()
        ? List.of()
        : Stream.concat(permissions.deniedTo(pattern).stream(), Stream.of(RESTRICTED)).toList();
  }

  private static int specificity(String pattern) {
    return Subjects.isLiteral(pattern)
        ? Integer.MAX_VALUE
        : (int) Arrays.stream(pattern.split("\\.")).takeWhile(Subjects::isLiteral).count();
  }

  /** Returns the ID by which other nodes address this subscription. */
  long id() {
    return id;
  }

  /** Returns the subjects that this subscription must not receive. */
  List<String> denied() {
    return denied;
  }

  boolean isRestricted() {
    return restricted;
  }

  /** Returns the number of tokens before the first wildcard, or the maximum without a wildcard. */
  int specificity() {
    return specificity;
  }

  /** Returns false if the subscriber is on a node that cannot be reached. */
  boolean isReachable() {
    OutboundRoute route = connection.route();
    return route == null || route.isOpen();
  }

  Receiver connection() {
    return connection;
  }

  String pattern() {
    return pattern;
  }

  @Nullable String queue() {
    return queue;
  }

  String sid() {
    return sid;
  }

  /** Returns whether the client's permissions allow a matching message (guarantee G40). */
  boolean accepts(String subject) {
    return filter == null || filter.mayReceive(subject);
  }

  /** Counts a delivery. Returns false if the limit was already reached. */
  boolean countDelivery() {
    if (delivered >= max) {
      return false;
    }
    delivered++;
    if (delivered == max) {
      whenExhausted.run();
    }
    return true;
  }

  /** Sets the action to run when the delivery limit is reached. */
  void whenExhausted(Runnable action) {
    whenExhausted = action;
  }

  /** Limits the total number of deliveries, including past ones. */
  void limit(long total) {
    max = total;
  }

  boolean isExhausted() {
    return delivered >= max;
  }
}
