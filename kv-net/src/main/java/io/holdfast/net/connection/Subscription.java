package io.holdfast.net.connection;

import io.holdfast.net.access.Permissions;
import org.jspecify.annotations.Nullable;

/**
 * A client subscription. Its delivery count is confined to the connection's event loop; the other
 * properties are immutable.
 */
final class Subscription {
  private final Connection connection;
  private final String pattern;
  private final @Nullable String queue;
  private final String sid;
  private final @Nullable Permissions filter;

  private long delivered;
  private long max = Long.MAX_VALUE;
  private Runnable whenExhausted = () -> {};

  Subscription(
      Connection connection,
      String pattern,
      @Nullable String queue,
      String sid,
      Permissions permissions) {
    this.connection = connection;
    this.filter = permissions.filters(pattern) ? permissions : null;
    this.pattern = pattern;
    this.queue = queue;
    this.sid = sid;
  }

  Connection connection() {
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
