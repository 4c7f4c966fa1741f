package io.holdfast.election.internal;

import io.holdfast.kv.time.Scheduler;
import io.holdfast.locks.LocksOptions;
import io.micrometer.core.instrument.MeterRegistry;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiFunction;

/**
 * Keeps the meters of each name, such as an election's, while it has users. Thread-safe.
 *
 * @param <U> a user of a name
 * @param <M> the meters of a name
 */
public final class UsedMeters<U, M> {
  /** The last unused names stay this long, so that their last events can be scraped. */
  private static final Duration RETENTION = Duration.ofMinutes(5);

  private static final int MAX_UNUSED = 64;

  private final class Entry {
    final Set<U> users = ConcurrentHashMap.newKeySet();
    final SharedMeters shared;
    final M meters;

    Entry(String name) {
      shared = new SharedMeters(registry, tag, name);
      meters = shared.register(each -> register.apply(each, users));
    }
  }

  private final MeterRegistry registry;
  private final Scheduler scheduler;
  private final String tag;
  private final BiFunction<SharedMeters, Set<U>, M> register;
  private final Map<String, Entry> entries = new HashMap<>();
  private final Map<String, Scheduler.Cancellation> unused = new LinkedHashMap<>();

  /**
   * Creates an empty collection. The options must have a registry.
   *
   * @param tag the tag whose value is the name
   * @param register registers the meters of a name, given a live view of its users
   */
  public UsedMeters(
      LocksOptions options, String tag, BiFunction<SharedMeters, Set<U>, M> register) {
    this.registry = options.meters().orElseThrow();
    this.scheduler = options.scheduler();
    this.tag = tag;
    this.register = register;
  }

  public synchronized M use(String name, U user) {
    Entry entry = entries.computeIfAbsent(name, key -> new Entry(key));
    entry.users.add(user);
    Objects.requireNonNullElse(unused.remove(name), () -> {}).cancel();
    return entry.meters;
  }

  public synchronized Optional<M> find(String name) {
    return Optional.ofNullable(entries.get(name)).map(entry -> entry.meters);
  }

  /** Ends a use. Idempotent. */
  public synchronized void release(String name, U user) {
    Entry entry = entries.get(name);
    if (entry != null && entry.users.remove(user) && entry.users.isEmpty()) {
      unused.put(name, scheduler.schedule(RETENTION, () -> evict(name)));
      if (unused.size() > MAX_UNUSED) {
        evict(unused.keySet().iterator().next());
      }
    }
  }

  private synchronized void evict(String name) {
    if (unused.containsKey(name)) {
      unused.remove(name).cancel();
      Objects.requireNonNull(entries.remove(name)).shared.leave(false);
    }
  }

  /** Removes the gauges. The other meters stay, because a later client continues their totals. */
  public synchronized void close() {
    entries.values().forEach(entry -> entry.shared.leave(true));
    unused.values().forEach(Scheduler.Cancellation::cancel);
    unused.clear();
    entries.clear();
  }
}
