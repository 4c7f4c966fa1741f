package io.holdfast.config.internal.snapshot;

import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The keys that have a position, computed on first use and shared by the snapshots whose order
 * headers are the same. Thread-safe.
 */
public final class StoredOrder {
  static final StoredOrder NONE = of(List.of());

  private final Supplier<List<String>> source;
  private volatile @Nullable Set<String> keys;

  StoredOrder(Supplier<List<String>> source) {
    this.source = source;
  }

  /** Returns a known order. */
  public static StoredOrder of(List<String> positioned) {
    List<String> copy = List.copyOf(positioned);
    return new StoredOrder(() -> copy);
  }

  /** Returns the keys in order. Some may have no value. */
  public Set<String> keys() {
    Set<String> known = keys;
    if (known == null) {
      known = Collections.unmodifiableSet(new LinkedHashSet<>(source.get()));
      keys = known;
    }
    return known;
  }

  /** Returns whether both have the same keys in the same order. */
  public boolean isSame(StoredOrder other) {
    return this == other || List.copyOf(keys()).equals(List.copyOf(other.keys()));
  }
}
