package io.holdfast.cli.settings;

import io.holdfast.cli.settings.format.SettingKeys;
import io.holdfast.cli.support.TerminalText;
import java.io.PrintWriter;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Names the imported maps of patterns. Usually the first match counts, but a bucket sorts them. */
final class MapOrderNote {
  private static final Pattern ELEMENT = Pattern.compile("\\[[^]]*]|[^.\\[]+");

  private MapOrderNote() {}

  static void print(PrintWriter err, Collection<String> keys) {
    if (keys.stream().noneMatch(key -> key.contains("*"))) {
      return;
    }
    var entries = new HashMap<String, Set<String>>();
    forEachEntry(
        keys,
        (map, entry) ->
            entries.computeIfAbsent(SettingKeys.relaxed(map), first -> new HashSet<>()).add(entry));
    Predicate<String> hasSeveral =
        map -> entries.getOrDefault(SettingKeys.relaxed(map), Set.of()).size() > 1;
    var withPattern = new TreeMap<String, String>();
    forEachEntry(
        keys,
        (parent, entry) -> {
          if (entry.contains("*")) {
            String map = parent;
            // Without brackets, a pattern such as com.shop* can begin at any dot.
            while (!entry.startsWith("[")
                && !entry.startsWith("/")
                && !hasSeveral.test(map)
                && map.lastIndexOf('.') > map.lastIndexOf(']')) {
              map = map.substring(0, map.lastIndexOf('.'));
            }
            if (hasSeveral.test(map)) {
              withPattern.putIfAbsent(SettingKeys.relaxed(map), map);
            }
          }
        });
    for (String map : withPattern.values()) {
      err.println(
          TerminalText.line(
              "note: the order of the patterns in %s is lost: use a list if it matters"
                  .formatted(map.isEmpty() ? "the top level" : "'" + map + "'")));
    }
  }

  /** Passes each element of each key, after the name of the map that contains it. */
  private static void forEachEntry(Collection<String> keys, BiConsumer<String, String> action) {
    for (String key : keys) {
      Matcher element = ELEMENT.matcher(key);
      for (int end = 0; element.find(); end = element.end()) {
        action.accept(key.substring(0, end), element.group());
      }
    }
  }
}
