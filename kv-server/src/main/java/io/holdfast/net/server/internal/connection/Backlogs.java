package io.holdfast.net.server.internal.connection;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongUnaryOperator;

/**
 * Limits the sum of the clients' backlogs by disconnecting the largest first (guarantee G35). Only
 * a client above the high-water mark takes part, so small replies disconnect nobody. Thread-safe.
 */
final class Backlogs {
  /** All servers in a JVM share its memory. */
  static final Backlogs OF_PROCESS = new Backlogs(BacklogMemory::limit);

  /** The growth between two checks, each of which visits all backlogs. */
  static final long CHECK_BYTES = 1 << 20;

  /** A client with a backlog. */
  interface Reader {
    /** Returns the size of the backlog. Called on any thread. */
    long backlogBytes();

    /** Discards the backlog: at once on the reader's own thread, and otherwise soon. Idempotent. */
    void evict(long limit);
  }

  private record Backlog(Reader reader, long bytes) {}

  private final LongUnaryOperator limit;
  private final Set<Reader> readers = ConcurrentHashMap.newKeySet();
  private final AtomicLong growth = new AtomicLong();

  /** {@code limit} receives the present sum. */
  Backlogs(LongUnaryOperator limit) {
    this.limit = limit;
  }

  /** Records that a backlog above the high-water mark has grown. */
  void grew(Reader reader, long bytes) {
    readers.add(reader);
    if (growth.addAndGet(bytes) >= CHECK_BYTES) {
      growth.set(0);
      enforce();
    }
  }

  /** Forgets a reader whose connection has closed. */
  void remove(Reader reader) {
    readers.remove(reader);
  }

  /** An evicted backlog counts until it is freed, so concurrent checks choose the same readers. */
  private void enforce() {
    var backlogs = new ArrayList<Backlog>();
    readers.forEach(each -> backlogs.add(new Backlog(each, each.backlogBytes())));
    long sum = backlogs.stream().mapToLong(Backlog::bytes).sum();
    long max = limit.applyAsLong(sum);
    if (sum <= max) {
      return;
    }
    backlogs.sort(Comparator.comparingLong(Backlog::bytes).reversed());
    for (int i = 0; sum > max; i++) {
      backlogs.get(i).reader().evict(max);
      sum -= backlogs.get(i).bytes();
    }
  }
}
