package io.holdfast.kv.internal.engine.state;

import io.holdfast.kv.Entry;
import io.holdfast.kv.Listing;
import io.holdfast.kv.UnavailableException;
import io.holdfast.kv.internal.engine.table.BucketView;
import io.holdfast.kv.internal.engine.table.StoredEntry;
import io.holdfast.kv.watch.KeyFilter;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;

/**
 * An immutable snapshot for listing live entries. It is captured cheaply on the apply thread and
 * can be filtered on another.
 */
public final class LiveEntries {
  /** Filtering this many entries is cheaper than waking another thread. */
  static final int FEW = 256;

  private final Collection<StoredEntry> captured;
  private final boolean oneEach;
  private final KeyFilter filter;
  private final long revision;

  LiveEntries(Collection<StoredEntry> captured, boolean oneEach, KeyFilter filter, long revision) {
    this.captured = captured;
    this.oneEach = oneEach;
    this.filter = filter;
    this.revision = revision;
  }

  /** Returns whether {@link #listing} is cheap enough to run inline. */
  public boolean isQuick() {
    return captured.size() <= FEW && captured.size() * filter.cost() <= BucketView.SHORT_SCAN;
  }

  /** Returns the matching live entries in revision order. */
  public Listing<Entry> listing() {
    return listing(key -> true, () -> false);
  }

  /**
   * Returns the matching live entries whose key is also {@code wanted}, in revision order.
   *
   * @throws UnavailableException soon after {@code abandoned} becomes true
   */
  public Listing<Entry> listing(Predicate<String> wanted, BooleanSupplier abandoned) {
    var found = new ArrayList<Entry>();
    int visited = 0;
    for (StoredEntry stored : captured) {
      if (visited++ % FEW == 0 && abandoned.getAsBoolean()) {
        throw new UnavailableException("the caller no longer waits for the listing");
      }
      if (filter.matches(stored.key()) && wanted.test(stored.key())) {
        found.add(stored);
      }
    }
    List<Entry> newest = oneEach ? found : newestOfEach(found);
    newest.removeIf(Entry::isMarker);
    newest.sort(Comparator.comparingLong(Entry::revision));
    return new Listing<>(List.copyOf(newest), revision);
  }

  private static List<Entry> newestOfEach(List<Entry> inRevisionOrder) {
    var newest = new LinkedHashMap<String, Entry>();
    inRevisionOrder.forEach(entry -> newest.put(entry.key(), entry));
    return new ArrayList<>(newest.values());
  }
}
