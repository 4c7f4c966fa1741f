package io.holdfast.cli.settings;

import io.holdfast.cli.support.TerminalText;
import java.io.PrintWriter;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Names the imported maps of patterns. Usually the first match counts, but a bucket sorts them. */
final class MapOrderNote {
  private static final Pattern ELEMENT = Pattern.compile("\\[[^]]*]|[^.\\[]+");

  private MapOrderNote() {}

  static void print(PrintWriter err, Collection<String> keys) {
    var withPattern = new TreeMap<String, String>();
    forEachEntry(
        keys,
        (map, entry) -> {
          if (entry.contains("*")) {
            withPattern.putIfAbsent(SettingKeys.relaxed(map), map);
          }
        });
    var entries = new HashMap<String, Set<String>>();
    forEachEntry(
        keys,
        (map, entry) -> {
          String name = SettingKeys.relaxed(map);
          if (withPattern.containsKey(name)) {
            entries.computeIfAbsent(name, first -> new HashSet<>()).add(entry);
          }
        });
    withPattern.forEach(
        (name, map) -> {
          if (entries.getOrDefault(name, Set.of()).size() > 1) {
            err.println(
                TerminalText.line(
                    "note: the order of the patterns in %s is lost: use a list if it matters"
                        .formatted(map.isEmpty() ? "the top level" : "'" + map + "'")));
          }
        });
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
