package io.holdfast.config.internal.naming;

import io.holdfast.kv.InvalidArgumentException;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Refuses a change that a stored key would hide, because it is another form of the same setting.
 */
public final class HiddenWrites {
  private static final int MAX_NAMED = 20;

  private HiddenWrites() {}

  /**
   * Checks a change. Keys that are written together are taken to be different settings.
   *
   * @throws InvalidArgumentException if a key that the change leaves alone would hide a written one
   */
  public static void check(Set<String> stored, Set<String> written, Set<String> deleted) {
    List<String> hiding = hiding(stored, written, deleted);
    if (!hiding.isEmpty()) {
      throw new InvalidArgumentException(
          "nothing was changed, because a new value would be hidden by another form of its setting, %s: write to that form, or delete it ('config set --unset KEY'); if they are different settings, write both in one change"
              .formatted(some(hiding)));
    }
  }

  /** Returns the stored keys that would hide a written one. */
  public static List<String> hiding(Set<String> stored, Set<String> written, Set<String> deleted) {
    Map<String, List<String>> spellings =
        written.stream().collect(Collectors.groupingBy(SettingNames::canonical));
    Set<String> added = canonical(written.stream().filter(key -> !stored.contains(key)));
    // A value beside numbered keys that already exist is the default of a map with numeric keys.
    Set<String> newLists = lists(added);
    newLists.removeAll(lists(stored));
    return stored.stream()
        .filter(key -> !written.contains(key) && !deleted.contains(key))
        .filter(key -> {
          String name = SettingNames.canonical(key);
          return added.contains(name)
              || newLists.contains(name)
              || SettingNames.canonicalListsOf(name).anyMatch(added::contains)
              // Stored keys that differ only in case may be entries of a map.
              || !spellings.getOrDefault(name, List.of()).stream().allMatch(key::equalsIgnoreCase);
        })
        .toList();
  }

  /** Lists a bounded number of keys for a message. */
  public static String some(List<String> keys) {
    return keys.stream().sorted().limit(MAX_NAMED).collect(Collectors.joining(", "))
        + (keys.size() > MAX_NAMED ? " and " + (keys.size() - MAX_NAMED) + " more" : "");
  }

  private static Set<String> lists(Collection<String> names) {
    return names.stream()
        .flatMap(SettingNames::canonicalListsOf)
        .collect(Collectors.toCollection(HashSet::new));
  }

  private static Set<String> canonical(Stream<String> keys) {
    return keys.map(SettingNames::canonical).collect(Collectors.toSet());
  }
}
