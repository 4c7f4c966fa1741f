package io.holdfast.net.connection;

import io.holdfast.net.access.Permissions;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * A client subscription. Its delivery count is confined to the connection's event loop; the other
 * properties are immutable.
 */
final class Subscription {
  /** Starts at random, so that a message for a previous process matches no subscription. */
  private static final AtomicLong IDS = new AtomicLong(ThreadLocalRandom.current().nextLong());

  private final long id = IDS.incrementAndGet();
  private final Receiver connection;
  private final String pattern;
  private final @Nullable String queue;
  private final String sid;
  private final @Nullable Permissions filter;

  private final Permissions permissions;
  private long delivered;
  private long max = Long.MAX_VALUE;
  private Runnable whenExhausted = () -> {};

  Subscription(
      Receiver connection,
      String pattern,
      @Nullable String queue,
      String sid,
      Permissions permissions) {
    this.connection = connection;
    this.filter = permissions.filters(pattern) ? permissions : null;
    this.permissions = permissions;
    this.pattern = pattern;
    this.queue = queue;
    this.sid = sid;
  }

  /** Returns the ID by which other nodes address this subscription. */
  long id() {
    return id;
  }

  /** Returns the deny rules that may match this subscription's messages. */
  List<String> denied() {
    return filter == null ? List.of() : filter.subscribe().deny();
  }

  /** Returns false if the subscriber is on a node that cannot be reached. */
  boolean isReachable() {
    OutboundRoute route = connection.route();
    return route == null || route.isOpen();
  }

  /** Returns whether the subscriber is known to be allowed every request that {@code user} is. */
  boolean hasRightsOf(Permissions user) {
    return connection.route() == null && (permissions.isAll() || permissions.equals(user));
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
