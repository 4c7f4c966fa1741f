package io.holdfast.raft.internal.storage.log;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The in-memory index of record locations, about 23 bytes per record. Thread-safe; the monitor is
 * never held during I/O.
 */
public final class LogIndex {
  private static final int CHUNK_BITS = 6;
  private static final int CHUNK = 1 << CHUNK_BITS;

  private final List<Chunk> chunks = new ArrayList<>();
  private long firstChunk;
  private long base;
  private long first;
  private long next;

  /**
   * Creates an index for a log that starts at {@code first}, with no locations known before {@code
   * next}.
   */
  LogIndex(long first, long next) {
    this.first = first;
    this.next = next;
    this.base = next;
    this.firstChunk = next >> CHUNK_BITS;
  }

  /** A record's location. The position and length count only payload bytes. */
  public record Location(Segment segment, int position, int length, long term, int kind) {}

  public synchronized long first() {
    return first;
  }

  public synchronized long next() {
    return next;
  }

  /**
   * Returns the first index with a known location, at most {@link #first} after successful
   * recovery.
   */
  synchronized long base() {
    return base;
  }

  public synchronized void add(Location location) {
    int chunk = (int) ((next >> CHUNK_BITS) - firstChunk);
    if (chunk == chunks.size()) {
      chunks.add(new Chunk());
    }
    chunks.get(chunk).set((int) (next & (CHUNK - 1)), location);
    next++;
  }

  public synchronized @Nullable Location locate(long index) {
    return holds(index) ? chunk(index).get((int) (index & (CHUNK - 1))) : null;
  }

  public synchronized long termAt(long index) {
    return holds(index) ? chunk(index).terms[(int) (index & (CHUNK - 1))] : 0;
  }

  /** Returns the first index of {@code kind} at or after {@code from}, or {@link #next} if none. */
  public synchronized long nextOfKind(int kind, long from) {
    for (long index = Math.max(from, first); index < next; index++) {
      if (holds(index) && chunk(index).kinds[(int) (index & (CHUNK - 1))] == (byte) kind) {
        return index;
      }
    }
    return next;
  }

  public synchronized void truncateBefore(long firstKept) {
    first = firstKept;
    base = Math.max(base, firstKept);
    int dropped = (int) Math.min(chunks.size(), (base >> CHUNK_BITS) - firstChunk);
    chunks.subList(0, dropped).clear();
    firstChunk += dropped;
    if (chunks.isEmpty()) {
      firstChunk = next >> CHUNK_BITS;
    }
  }

  public synchronized void truncateAfter(long lastKept) {
    next = lastKept + 1;
    if (next <= base) {
      base = next;
      chunks.clear();
      firstChunk = next >> CHUNK_BITS;
      return;
    }
    int kept = (int) (((next - 1) >> CHUNK_BITS) - firstChunk) + 1;
    chunks.subList(kept, chunks.size()).clear();
  }

  public synchronized void reset(long nextIndex) {
    first = nextIndex;
    next = nextIndex;
    base = nextIndex;
    chunks.clear();
    firstChunk = nextIndex >> CHUNK_BITS;
  }

  private boolean holds(long index) {
    return index >= first && index >= base && index < next;
  }

  private Chunk chunk(long index) {
    return chunks.get((int) ((index >> CHUNK_BITS) - firstChunk));
  }

  private static final class Chunk {
    final @Nullable Segment[] segments = new Segment[CHUNK];
    final int[] positions = new int[CHUNK];
    final int[] lengths = new int[CHUNK];
    final long[] terms = new long[CHUNK];
    final byte[] kinds = new byte[CHUNK];

    void set(int slot, Location location) {
      segments[slot] = location.segment;
      positions[slot] = location.position;
      lengths[slot] = location.length;
      terms[slot] = location.term;
      kinds[slot] = (byte) location.kind;
    }

    @Nullable Location get(int slot) {
      var segment = segments[slot];
      return segment == null
          ? null
          : new Location(segment, positions[slot], lengths[slot], terms[slot], kinds[slot] & 0xff);
    }
  }
}
