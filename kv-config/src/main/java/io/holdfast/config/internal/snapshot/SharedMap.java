package io.holdfast.config.internal.snapshot;

import java.util.AbstractMap;
import java.util.AbstractSet;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NoSuchElementException;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * An immutable map in the order of its keys. A changed copy shares all but the changed chunks of
 * entries, so that making and comparing it cost little more than the change.
 */
public final class SharedMap<V> extends AbstractMap<String, V> {
  static final int CHUNK_ENTRIES = 128;

  /** Sorted, and none is empty. */
  private final List<List<Entry<String, V>>> chunks;

  private final int size;

  private SharedMap(List<List<Entry<String, V>>> chunks, int size) {
    this.chunks = chunks;
    this.size = size;
  }

  public static <V> SharedMap<V> empty() {
    return new SharedMap<>(List.of(), 0);
  }

  /** Returns {@code map} if it is a shared map, and otherwise a copy. */
  public static <V> SharedMap<V> copyOf(Map<String, V> map) {
    if (map instanceof SharedMap<V> shared) {
      return shared;
    }
    var changes = new HashMap<String, Optional<V>>();
    map.forEach((key, value) -> changes.put(key, Optional.of(value)));
    return SharedMap.<V>empty().with(changes);
  }

  /** Returns a copy with other values. An empty value removes its key. */
  public SharedMap<V> with(Map<String, Optional<V>> changes) {
    if (changes.isEmpty()) {
      return this;
    }
    var next = new ArrayList<List<Entry<String, V>>>(chunks.size() + 1);
    int nextSize = size;
    int copied = 0;
    for (NavigableMap<String, Optional<V>> left = new TreeMap<>(changes); !left.isEmpty(); ) {
      int at = chunkOf(left.firstKey());
      boolean last = at + 1 >= chunks.size();
      String end = last ? left.lastKey() : chunks.get(at + 1).get(0).getKey();
      List<Entry<String, V>> before = chunks.isEmpty() ? List.of() : chunks.get(at);
      List<Entry<String, V>> after = merged(before, left.headMap(end, last));
      next.addAll(chunks.subList(copied, at));
      split(after, next);
      nextSize += after.size() - before.size();
      copied = Math.min(at + 1, chunks.size());
      left = last ? Collections.emptyNavigableMap() : left.tailMap(end, true);
    }
    next.addAll(chunks.subList(copied, chunks.size()));
    return new SharedMap<>(next, nextSize);
  }

  private static <V> List<Entry<String, V>> merged(
      List<Entry<String, V>> chunk, SortedMap<String, Optional<V>> changes) {
    var merged = new ArrayList<Entry<String, V>>(chunk.size() + 1);
    int copied = 0;
    for (Entry<String, Optional<V>> change : changes.entrySet()) {
      int at = search(chunk, Entry::getKey, change.getKey());
      merged.addAll(chunk.subList(copied, at < 0 ? -at - 1 : at));
      change.getValue().ifPresent(value -> merged.add(Map.entry(change.getKey(), value)));
      copied = Math.abs(at + 1);
    }
    merged.addAll(chunk.subList(copied, chunk.size()));
    return merged;
  }

  private static <E> void split(List<E> entries, List<List<E>> into) {
    int from = 0;
    for (int parts = (entries.size() + CHUNK_ENTRIES - 1) / CHUNK_ENTRIES; parts > 0; parts--) {
      int to = from + (entries.size() - from) / parts;
      into.add(List.copyOf(entries.subList(from, to)));
      from = to;
    }
  }

  /**
   * Returns the sorted keys whose values are not the same objects in both maps, including the keys
   * that only one has.
   */
  @SuppressWarnings("ReferenceEquality") // Identity shows that a chunk is shared.
  public List<String> replacedIn(SharedMap<V> other) {
    var keys = new ArrayList<String>();
    var mine = new Position<>(chunks);
    var theirs = new Position<>(other.chunks);
    while (mine.hasNext() || theirs.hasNext()) {
      boolean both = mine.hasNext() && theirs.hasNext();
      if (both && mine.chunk() == theirs.chunk() && mine.index == theirs.index) {
        mine.skipChunk();
        theirs.skipChunk();
        continue;
      }
      int order = both ? mine.key().compareTo(theirs.key()) : mine.hasNext() ? -1 : 1;
      Entry<String, V> entry = order <= 0 ? mine.next() : theirs.next();
      if (order != 0 || entry.getValue() != theirs.next().getValue()) {
        keys.add(entry.getKey());
      }
    }
    return keys;
  }

  /** Returns the sorted keys whose values are not equal in both maps. */
  public List<String> changedIn(SharedMap<V> other) {
    return replacedIn(other).stream()
        .filter(key -> !Objects.equals(get(key), other.get(key)))
        .toList();
  }

  @Override
  public @Nullable V get(@Nullable Object key) {
    if (!(key instanceof String text) || chunks.isEmpty()) {
      return null;
    }
    List<Entry<String, V>> chunk = chunks.get(chunkOf(text));
    int at = search(chunk, Entry::getKey, text);
    return at < 0 ? null : chunk.get(at).getValue();
  }

  @Override
  public boolean containsKey(@Nullable Object key) {
    return get(key) != null;
  }

  @Override
  public Set<Entry<String, V>> entrySet() {
    return new AbstractSet<>() {
      @Override
      public Iterator<Entry<String, V>> iterator() {
        return new Position<>(chunks);
      }

      @Override
      public int size() {
        return size;
      }
    };
  }

  private int chunkOf(String key) {
    int at = search(chunks, chunk -> chunk.get(0).getKey(), key);
    return at < 0 ? Math.max(0, -at - 2) : at;
  }

  /** Searches like {@link Collections#binarySearch(List, Object)}. */
  private static <E> int search(List<E> sorted, Function<E, String> keyOf, String key) {
    int low = 0;
    for (int high = sorted.size() - 1; low <= high; ) {
      int middle = (low + high) >>> 1;
      int order = keyOf.apply(sorted.get(middle)).compareTo(key);
      if (order == 0) {
        return middle;
      } else if (order < 0) {
        low = middle + 1;
      } else {
        high = middle - 1;
      }
    }
    return -low - 1;
  }

  private static final class Position<V> implements Iterator<Entry<String, V>> {
    private final List<List<Entry<String, V>>> chunks;
    private int chunk;
    private int index;

    Position(List<List<Entry<String, V>>> chunks) {
      this.chunks = chunks;
    }

    List<Entry<String, V>> chunk() {
      return chunks.get(chunk);
    }

    String key() {
      return chunk().get(index).getKey();
    }

    void skipChunk() {
      chunk++;
      index = 0;
    }

    @Override
    public boolean hasNext() {
      return chunk < chunks.size();
    }

    @Override
    public Entry<String, V> next() {
      if (!hasNext()) {
        throw new NoSuchElementException();
      }
      Entry<String, V> next = chunk().get(index++);
      if (index == chunk().size()) {
        skipChunk();
      }
      return next;
    }
  }
}
