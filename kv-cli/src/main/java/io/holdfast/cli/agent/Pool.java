package io.holdfast.cli.agent;

import io.holdfast.kv.OverloadedException;
import io.holdfast.kv.time.Scheduler;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Function;

/** Shares clients between requests, and closes those that stay unused. Confined to the loop. */
final class Pool<K, V> {
  static final int MAX_SIZE = 1024;

  private static final Duration MAX_IDLE = Duration.ofMinutes(1);

  private final Loop loop;
  private final String what;
  private final Function<K, V> open;
  private final Consumer<V> close;
  private final Map<K, Entry> entries = new HashMap<>();

  /**
   * Creates an empty pool.
   *
   * @param what names the keys in an error
   * @param close must not block
   */
  Pool(Loop loop, String what, Function<K, V> open, Consumer<V> close) {
    this.loop = loop;
    this.what = what;
    this.open = open;
    this.close = close;
  }

  /** Returns the client for a key. The caller must {@linkplain Entry#giveBack give it back}. */
  Entry borrow(K key) {
    if (entries.size() >= MAX_SIZE && !entries.containsKey(key)) {
      closeUnused();
      if (entries.size() >= MAX_SIZE) {
        throw new OverloadedException(
            "the agent serves at most " + MAX_SIZE + " " + what + " at once: use fewer");
      }
    }
    Entry entry = entries.computeIfAbsent(key, absent -> new Entry(key, open.apply(key)));
    entry.users++;
    entry.idleTimer.cancel();
    return entry;
  }

  /** Closes the clients that are not in use. It links no lambda, because the heap may be full. */
  void closeUnused() {
    for (Entry entry : List.copyOf(entries.values())) {
      entry.closeIfUnused();
    }
  }

  /** Empties the pool, and returns the clients that are not in use. */
  List<V> removeUnused() {
    entries.values().forEach(entry -> entry.idleTimer.cancel());
    List<V> unused =
        entries.values().stream()
            .filter(entry -> entry.users == 0)
            .map(entry -> entry.client)
            .toList();
    entries.clear();
    return unused;
  }

  final class Entry {
    final V client;
    private final K key;
    private int users;
    private Scheduler.Cancellation idleTimer = () -> {};

    private Entry(K key, V client) {
      this.key = key;
      this.client = client;
    }

    void giveBack() {
      if (--users == 0) {
        idleTimer = loop.after(MAX_IDLE, this::closeIfUnused);
      }
    }

    private void closeIfUnused() {
      if (users == 0 && entries.remove(key, this)) {
        idleTimer.cancel();
        close.accept(client);
      }
    }
  }
}
