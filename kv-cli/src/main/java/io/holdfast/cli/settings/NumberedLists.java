package io.holdfast.cli.settings;

import io.holdfast.cli.settings.format.SettingKeys;
import io.holdfast.config.ConfigSnapshot;
import io.holdfast.config.internal.naming.HiddenWrites;
import io.holdfast.config.internal.naming.SettingNames;
import io.holdfast.kv.InvalidArgumentException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;

/**
 * Refuses a file with a list of numbered keys, as in an export, that would mix with the stored
 * list. It cannot replace that list, because a map with numeric keys is written alike.
 */
final class NumberedLists {
  private NumberedLists() {}

  /** Checks the settings of a file against the stored keys that it would leave in place. */
  static void check(Map<String, String> file, ConfigSnapshot stored, Predicate<String> kept) {
    Set<String> lists = new HashSet<>();
    for (String key : file.keySet()) {
      SettingNames.listsOf(key)
          .filter(list -> startsList(key, list, stored))
          .forEach(list -> lists.add(SettingNames.canonical(list)));
    }
    List<String> mixed =
        stored.keys().stream()
            .filter(kept)
            .filter(key -> SettingNames.canonicalListsOf(key).anyMatch(lists::contains))
            .toList();
    if (!mixed.isEmpty()) {
      throw new InvalidArgumentException(
          "nothing was changed, because the file has a numbered list without its stored keys %s: write it as a list (as in 'users[0]'), pass --replace, or change single keys with 'config set'"
              .formatted(HiddenWrites.some(mixed)));
    }
  }

  /**
   * An import numbers the elements of a list if they are sections, or cannot be joined by commas.
   */
  private static boolean startsList(String key, String list, ConfigSnapshot stored) {
    String first = list + ".0";
    if (!key.equals(first)) {
      return key.startsWith(first + ".") || key.startsWith(first + "[");
    }
    var elements = new ArrayList<String>();
    while (stored.keys().contains(list + "." + elements.size())) {
      elements.add(stored.get(list + "." + elements.size()).orElseThrow());
    }
    return !SettingKeys.canJoin(elements);
  }
}
