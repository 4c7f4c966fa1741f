package io.holdfast.kv.internal.engine.table;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Maps keys to their entries using extendible hashing over {@link KeySegment}s, with one writer and
 * lock-free readers. Overhead is about 9 bytes per key, and a resize moves only one segment of a
 * few hundred keys.
 *
 * <p>The leading hash bits index a directory of segments. The writer fills a segment before
 * publishing it with release semantics, and doubles the directory by copying. A reader of a
 * replaced segment sees a state no older than the start of its lookup.
 */
final class KeyTable {
  /** A split that leaves more than this many eighths on one side indicates hash collisions. */
  private static final int UNEVEN_EIGHTHS = 7;

  private static final VarHandle PLACE = MethodHandles.arrayElementVarHandle(KeySegment[].class);

  private volatile KeySegment[] directory = {KeySegment.empty()};

  @Nullable KeyTrace get(String key) {
    Object kept = kept(key);
    return kept == null ? null : new KeyTrace(kept);
  }

  @Nullable StoredEntry newest(String key) {
    Object kept = kept(key);
    return kept == null ? null : KeyTrace.newestOf(kept);
  }

  private @Nullable Object kept(String key) {
    int hash = KeySegment.hash(key);
    KeySegment[] places = directory;
    var segment = (KeySegment) PLACE.getAcquire(places, place(places, hash));
    return segment.get(key, hash);
  }

  /** Adds or replaces a key's history. Writer only. */
  void put(KeyTrace trace) {
    String key = trace.key();
    int hash = KeySegment.hash(key);
    KeySegment segment = segment(hash);
    if (segment.replace(key, hash, trace.kept())) {
      return;
    }
    while (!segment.hasRoom()) {
      makeRoom(segment, hash);
      segment = segment(hash);
    }
    segment.add(key, hash, trace.kept());
  }

  /** Removes a key. Writer only. */
  void remove(String key) {
    int hash = KeySegment.hash(key);
    KeySegment segment = segment(hash);
    if (segment.remove(key, hash) && segment.isSparse()) {
      replace(segment, hash, segment.resized());
    }
  }

  /** Visits everything, in no order; the table must not change meanwhile. Writer only. */
  void forEach(Consumer<KeyTrace> action) {
    KeySegment[] places = directory;
    for (int at = 0; at < places.length; at += width(places, places[at])) {
      places[at].forEach(kept -> action.accept(new KeyTrace(kept)));
    }
  }

  /** The length of the directory. */
  int places() {
    return directory.length;
  }

  private void makeRoom(KeySegment full, int hash) {
    if (full.isForSplitting()) {
      KeySegment low = full.half(0);
      KeySegment high = full.half(1);
      if (Math.max(low.live(), high.live()) * 8 <= full.live() * UNEVEN_EIGHTHS) {
        split(full, hash, low, high);
        return;
      }
    }
    replace(full, hash, full.resized());
  }

  private void split(KeySegment full, int hash, KeySegment low, KeySegment high) {
    if (width(directory, full) == 1) {
      directory = doubled(directory);
    }
    KeySegment[] places = directory;
    int width = width(places, full);
    int first = place(places, hash) & -width;
    for (int at = first; at < first + width; at++) {
      PLACE.setRelease(places, at, at < first + width / 2 ? low : high);
    }
  }

  private void replace(KeySegment before, int hash, KeySegment after) {
    KeySegment[] places = directory;
    int width = width(places, before);
    int first = place(places, hash) & -width;
    for (int at = first; at < first + width; at++) {
      PLACE.setRelease(places, at, after);
    }
  }

  private KeySegment segment(int hash) {
    KeySegment[] places = directory;
    return places[place(places, hash)];
  }

  /** Returns the directory index, taken from the leading bits of the hash. */
  private static int place(KeySegment[] places, int hash) {
    int bits = Integer.numberOfTrailingZeros(places.length);
    return (int) ((hash & 0xffff_ffffL) >>> (Integer.SIZE - bits));
  }

  /** Returns the number of consecutive directory slots that point to {@code segment}. */
  private static int width(KeySegment[] places, KeySegment segment) {
    return places.length >>> segment.depth;
  }

  private static KeySegment[] doubled(KeySegment[] places) {
    var twice = new KeySegment[places.length * 2];
    for (int at = 0; at < twice.length; at++) {
      twice[at] = places[at / 2];
    }
    return twice;
  }
}
