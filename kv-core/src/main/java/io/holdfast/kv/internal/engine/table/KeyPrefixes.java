package io.holdfast.kv.internal.engine.table;

import io.holdfast.kv.watch.KeyFilter;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Finds keys by a prefix of whole tokens. */
@FunctionalInterface
public interface KeyPrefixes {
  /**
   * Visits the keys that start with {@code prefix}, which ends with a dot, in order.
   *
   * @return false if the visitor returned false, or if the prefix has too many keys to index
   */
  boolean under(String prefix, Predicate<String> visitor);

  /**
   * Returns distinct keys that include all matching ones, and may include absent ones. Returns null
   * if there are more than {@code most}, or if a pattern starts with a wildcard.
   */
  default @Nullable Collection<String> candidates(KeyFilter filter, int most) {
    if (filter.prefixes().contains("") || filter.keys().size() > most) {
      return null;
    }
    var found = new ArrayList<String>();
    String covered = null;
    for (String prefix : new TreeSet<>(filter.prefixes())) {
      if (covered == null || !prefix.startsWith(covered)) {
        covered = prefix;
        if (!under(prefix, key -> found.add(key) && found.size() <= most)) {
          return null;
        }
      }
    }
    if (filter.keys().isEmpty()) {
      return found;
    }
    var all = new HashSet<>(found);
    all.addAll(filter.keys());
    return all.size() > most ? null : all;
  }
}
