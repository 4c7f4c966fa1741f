package io.holdfast.kv.internal.engine.table;

import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The keys of a table that have a prefix, in sorted order, with one writer and lock-free readers.
 * It holds sorted arrays of keys, at about 6 bytes per key. Overwriting a key does not touch it.
 *
 * <p>A reader finds every key that is present throughout its iteration: arrays are immutable, and a
 * key moves only to a higher chunk, which is added before the lower one shrinks.
 *
 * <p>Keys such as {@code session.ID} are costly to sort and useless to index, because a query finds
 * either none or all of them. Beyond {@link #MAX_SIBLINGS} keys that differ only in their last
 * token, further ones are only counted, and a query that covers them must scan.
 */
final class SortedKeys implements KeyPrefixes {
  static final int CHUNK_KEYS = 64;
  static final int MAX_SIBLINGS = BucketView.SHORT_SCAN;

  /** Counts the keys of one parent, from the time that they filled a chunk. */
  private static final class Siblings {
    int indexed;
    int omitted;
  }

  /** By parent, which is a key without its last token. Writer only. */
  private final Map<String, Siblings> crowds = new HashMap<>();

  /** The parents that have omitted keys. */
  private final NavigableSet<String> incomplete = new ConcurrentSkipListSet<>();

  /** The keys from {@link #bound} up to the next chunk's bound. */
  private static final class Chunk {
    final String bound;
    volatile String[] keys;

    /** The next chunk's bound, or null if there is none. Writer only. */
    @Nullable String end;

    Chunk(String bound, @Nullable String end, String[] keys) {
      this.bound = bound;
      this.end = end;
      this.keys = keys;
    }
  }

  private final ConcurrentSkipListMap<String, Chunk> chunks = new ConcurrentSkipListMap<>();

  /** The chunk that was changed last, which spares a search for similar keys. Writer only. */
  private Chunk recent = new Chunk("", null, new String[0]);

  SortedKeys() {
    chunks.put(recent.bound, recent);
  }

  /** Adds an absent key. Writer only. */
  void add(String key) {
    String parent = parentOf(key);
    Siblings siblings = crowds.get(parent);
    if (siblings != null && siblings.indexed == MAX_SIBLINGS) {
      if (siblings.omitted++ == 0) {
        incomplete.add(parent);
      }
    } else if (!parent.isEmpty()) {
      if (siblings != null) {
        siblings.indexed++;
      }
      insert(key, parent);
    }
  }

  private void insert(String key, String parent) {
    Chunk chunk = chunkOf(key);
    String[] before = chunk.keys;
    int at = -Arrays.binarySearch(before, key) - 1;
    String[] after = Arrays.copyOf(before, before.length + 1);
    System.arraycopy(before, at, after, at + 1, before.length - at);
    after[at] = key;
    if (after.length > CHUNK_KEYS) {
      int half = after.length / 2;
      if (parentOf(after[0]).equals(parent) && parentOf(after[CHUNK_KEYS]).equals(parent)) {
        crowds.putIfAbsent(parent, new Siblings());
      }
      var upper = new Chunk(after[half], chunk.end, Arrays.copyOfRange(after, half, after.length));
      chunks.put(upper.bound, upper);
      chunk.end = upper.bound;
      after = Arrays.copyOf(after, half);
    }
    chunk.keys = after;
  }

  /** Removes a present key. Writer only. */
  void remove(String key) {
    String parent = parentOf(key);
    boolean indexed = !parent.isEmpty() && delete(key);
    Siblings siblings = crowds.get(parent);
    if (siblings == null) {
      return;
    }
    if (indexed) {
      siblings.indexed--;
    } else if (--siblings.omitted == 0) {
      incomplete.remove(parent);
    }
    if (siblings.indexed <= 0 && siblings.omitted == 0) {
      crowds.remove(parent);
    }
  }

  private static String parentOf(String key) {
    return key.substring(0, key.lastIndexOf('.') + 1);
  }

  private boolean delete(String key) {
    Chunk chunk = chunkOf(key);
    String[] before = chunk.keys;
    int at = Arrays.binarySearch(before, key);
    if (at < 0) {
      return false;
    }
    String[] after = Arrays.copyOf(before, before.length - 1);
    System.arraycopy(before, at + 1, after, at, after.length - at);
    chunk.keys = after;
    if (after.length == 0 && !chunk.bound.isEmpty()) {
      chunks.remove(chunk.bound);
      recent = floor(key);
      recent.end = chunk.end;
    }
    return true;
  }

  private Chunk chunkOf(String key) {
    if (key.compareTo(recent.bound) < 0 || (recent.end != null && key.compareTo(recent.end) >= 0)) {
      recent = floor(key);
    }
    return recent;
  }

  private Chunk floor(String key) {
    return Objects.requireNonNull(chunks.floorEntry(key)).getValue();
  }

  @Override
  public boolean under(String prefix, Predicate<String> visitor) {
    String crowded = incomplete.ceiling(prefix);
    if (crowded != null && crowded.startsWith(prefix)) {
      return false;
    }
    String last = "";
    for (Chunk chunk = floor(prefix); chunk != null; chunk = after(chunk)) {
      String[] keys = chunk.keys;
      int first = Arrays.binarySearch(keys, prefix);
      for (int at = first < 0 ? -first - 1 : first; at < keys.length; at++) {
        if (!keys[at].startsWith(prefix)) {
          return true;
        }
        // A concurrent split shows the moved keys twice.
        if (keys[at].compareTo(last) > 0) {
          last = keys[at];
          if (!visitor.test(last)) {
            return false;
          }
        }
      }
    }
    return true;
  }

  private @Nullable Chunk after(Chunk chunk) {
    Map.Entry<String, Chunk> next = chunks.higherEntry(chunk.bound);
    return next == null ? null : next.getValue();
  }
}
