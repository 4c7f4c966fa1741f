package io.holdfast.config.internal.rollout;

import java.util.SortedMap;
import java.util.TreeMap;

/** Extracts groups of properties that share a key prefix. */
final class PropertyGroups {
  private PropertyGroups() {}

  /** Returns the settings whose keys start with {@code prefix}, with the prefix removed. */
  static SortedMap<String, String> under(String prefix, SortedMap<String, String> settings) {
    var found = new TreeMap<String, String>();
    settings.forEach((key, value) -> {
      if (key.startsWith(prefix)) {
        found.put(key.substring(prefix.length()), value);
      }
    });
    return found;
  }
}
