package io.holdfast.net.server.internal.access;

import java.net.InetAddress;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Lets logins with the same credentials share one queued check. Thread-safe; checks and callbacks
 * run outside the monitor.
 */
final class PendingLogins implements AutoCloseable {
  /**
   * A client that awaits a check.
   *
   * @param answer receives its identity, or null if the credentials are wrong
   */
  record Waiter(BooleanSupplier connected, Consumer<@Nullable Identity> answer) {}

  private final LoginExecutor executor;
  private final Map<Object, List<Waiter>> pending = new HashMap<>();

  PendingLogins(LoginExecutor executor) {
    this.executor = executor;
  }

  /**
   * Joins the pending check of equal {@code credentials}, or queues {@code check}. Returns false if
   * the queue is too long.
   */
  synchronized boolean offer(
      Object credentials, InetAddress from, Waiter waiter, Supplier<@Nullable Identity> check) {
    if (!pending.containsKey(credentials) && !executor.offer(from, () -> run(credentials, check))) {
      return false;
    }
    pending.computeIfAbsent(credentials, absent -> new ArrayList<>()).add(waiter);
    return true;
  }

  private void run(Object credentials, Supplier<@Nullable Identity> check) {
    List<Waiter> known = waiters(credentials);
    if (known.stream().noneMatch(each -> each.connected().getAsBoolean())
        && abandon(credentials, known)) {
      return;
    }
    Identity identity;
    List<Waiter> all;
    try {
      identity = check.get();
    } finally {
      all = remove(credentials);
    }
    all.forEach(each -> each.answer().accept(identity));
  }

  private synchronized List<Waiter> waiters(Object credentials) {
    return List.copyOf(pending.getOrDefault(credentials, List.of()));
  }

  /** Drops a check, unless another client has joined it meanwhile. */
  private synchronized boolean abandon(Object credentials, List<Waiter> known) {
    return pending.remove(credentials, known);
  }

  private synchronized List<Waiter> remove(Object credentials) {
    List<Waiter> all = pending.remove(credentials);
    return all == null ? List.of() : all;
  }

  @Override
  public void close() {
    executor.close();
  }
}
