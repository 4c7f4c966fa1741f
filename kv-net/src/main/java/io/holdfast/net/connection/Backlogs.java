package io.holdfast.net.connection;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import java.util.function.LongUnaryOperator;

/**
 * Limits the sum of the clients' backlogs by disconnecting the largest first (guarantee G35). Only
 * a client above the high-water mark takes part, so small replies disconnect nobody. Thread-safe.
 */
final class Backlogs {
  /** All servers in a JVM share its memory. */
  static final Backlogs OF_PROCESS =
      new Backlogs(BacklogMemory::limit, BacklogMemory::allocatedBytes);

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
  private final LongSupplier allocated;
  private final Set<Reader> readers = ConcurrentHashMap.newKeySet();
  private final AtomicLong growth = new AtomicLong();
  private final AtomicLong lastAllocated = new AtomicLong();

  /** {@code limit} receives the memory in use. {@code allocated} is that of all buffers. */
  Backlogs(LongUnaryOperator limit, LongSupplier allocated) {
    this.limit = limit;
    this.allocated = allocated;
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
    long memory = allocated.getAsLong();
    long max = limit.applyAsLong(Math.max(sum, memory));
    // Buffers can need twice their content. Freed ones stay pooled, so only growth counts.
    boolean growing = memory > lastAllocated.getAndSet(memory);
    // Beside small backlogs, the memory belongs to something else, such as an embedding
    // application.
    boolean exhausting = growing && memory > max && sum > max / 4;
    long allowed = exhausting ? Math.min(max, sum - sum / 4) : max;
    if (sum <= allowed) {
      return;
    }
    backlogs.sort(Comparator.comparingLong(Backlog::bytes).reversed());
    for (int i = 0; sum > allowed; i++) {
      backlogs.get(i).reader().evict(max);
      sum -= backlogs.get(i).bytes();
    }
  }
}
