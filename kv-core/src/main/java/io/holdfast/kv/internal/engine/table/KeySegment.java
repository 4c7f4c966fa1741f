package io.holdfast.kv.internal.engine.table;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A segment of a {@link KeyTable}: a linear-probing hash table, at most two thirds full, with one
 * writer and lock-free readers.
 *
 * <p>Slots hold immutable values and use release/acquire access. Keys never move and used slots
 * never become empty, so an empty slot always ends a search. Resizing builds a new segment and
 * freezes this one, whose readers see the state at the time of replacement.
 */
final class KeySegment {
  /** The largest segment size that uses the cached {@code String.hashCode}. */
  static final int USUAL_SLOTS = 1024;

  /** Bounds the directory size even for adversarial keys. */
  private static final int MAX_DEPTH = 20;

  private static final int MIN_SLOTS = 8;
  private static final int FNV_PRIME = 0x01000193;
  private static final VarHandle SLOT = MethodHandles.arrayElementVarHandle(Object[].class);

  /** The tombstone of a removed key, kept until the segment is rebuilt. */
  private static final Object TOMBSTONE = new Object();

  /** The number of leading hash bits shared by all keys in this segment. */
  final int depth;

  private final @Nullable Object[] slots;

  /** The number of keys; {@code taken} also counts tombstones. Writer only. */
  private int live;

  private int taken;

  private KeySegment(int depth, int slots) {
    this.depth = depth;
    this.slots = new @Nullable Object[slots];
  }

  static KeySegment empty() {
    return new KeySegment(0, MIN_SLOTS);
  }

  /** Returns the entries of {@code key}, or null. Thread-safe. */
  @Nullable Object get(String key, int hash) {
    int mask = slots.length - 1;
    for (int at = home(key, hash); ; at = (at + 1) & mask) {
      Object found = SLOT.getAcquire(slots, at);
      if (found == null) {
        return null;
      }
      if (found != TOMBSTONE && KeyTrace.keyOf(found).equals(key)) {
        return found;
      }
    }
  }

  /** Replaces the entries of {@code key}, or returns false if it is absent. Writer only. */
  boolean replace(String key, int hash, Object kept) {
    int at = find(key, hash);
    if (at < 0) {
      return false;
    }
    SLOT.setRelease(slots, at, kept);
    return true;
  }

  boolean hasRoom() {
    return (taken + 1) * 3 <= slots.length * 2;
  }

  /** Adds an absent key. The segment must have capacity. Writer only. */
  void add(String key, int hash, Object kept) {
    int mask = slots.length - 1;
    int at = home(key, hash);
    while (slots[at] != null) {
      at = (at + 1) & mask;
    }
    live++;
    taken++;
    SLOT.setRelease(slots, at, kept);
  }

  /** Removes a key and returns whether it was present. Writer only. */
  boolean remove(String key, int hash) {
    int at = find(key, hash);
    if (at < 0) {
      return false;
    }
    live--;
    SLOT.setRelease(slots, at, TOMBSTONE);
    return true;
  }

  /** Returns whether the segment is worth shrinking. */
  boolean isSparse() {
    return slots.length > MIN_SLOTS && live * 8 < slots.length;
  }

  /** Returns whether the segment should be split rather than enlarged. */
  boolean isForSplitting() {
    return slots.length == USUAL_SLOTS && live > USUAL_SLOTS / 2 && depth < MAX_DEPTH;
  }

  /** Returns a copy that is at most half full. */
  KeySegment resized() {
    var kept = new ArrayList<Object>(live);
    forEach(kept::add);
    return of(depth, kept);
  }

  /** Returns a segment of the keys whose next hash bit after {@link #depth} is {@code bit}. */
  KeySegment half(int bit) {
    var kept = new ArrayList<Object>(live);
    forEach(each -> {
      if ((hash(KeyTrace.keyOf(each)) >>> (31 - depth) & 1) == bit) {
        kept.add(each);
      }
    });
    return of(depth + 1, kept);
  }

  int live() {
    return live;
  }

  void forEach(Consumer<Object> action) {
    for (Object found : slots) {
      if (found != null && found != TOMBSTONE) {
        action.accept(found);
      }
    }
  }

  /** Hashes a key. The high bits select the segment, and the low bits usually select the slot. */
  static int hash(String key) {
    return mixed(key.hashCode());
  }

  /**
   * Returns the first slot to probe. An oversized segment indicates colliding hash codes, so it
   * uses a different hash function.
   */
  private int home(String key, int hash) {
    int mask = slots.length - 1;
    return slots.length <= USUAL_SLOTS ? hash & mask : otherHash(key) & mask;
  }

  private static int otherHash(String key) {
    int hash = 0;
    for (int i = 0; i < key.length(); i++) {
      hash = (hash ^ key.charAt(i)) * FNV_PRIME;
    }
    return mixed(hash);
  }

  /** Mixes the bits with the MurmurHash3 finalizer. */
  private static int mixed(int hash) {
    int mixed = (hash ^ hash >>> 16) * 0x85ebca6b;
    mixed = (mixed ^ mixed >>> 13) * 0xc2b2ae35;
    return mixed ^ mixed >>> 16;
  }

  private static KeySegment of(int depth, List<Object> kept) {
    int slots = MIN_SLOTS;
    while (slots < kept.size() * 2) {
      slots *= 2;
    }
    var segment = new KeySegment(depth, slots);
    for (Object each : kept) {
      String key = KeyTrace.keyOf(each);
      segment.add(key, hash(key), each);
    }
    return segment;
  }

  private int find(String key, int hash) {
    int mask = slots.length - 1;
    for (int at = home(key, hash); ; at = (at + 1) & mask) {
      Object found = slots[at];
      if (found == null) {
        return -1;
      }
      if (found != TOMBSTONE && KeyTrace.keyOf(found).equals(key)) {
        return at;
      }
    }
  }
}
