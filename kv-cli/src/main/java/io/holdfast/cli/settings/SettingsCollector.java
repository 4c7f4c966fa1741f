package io.holdfast.cli.settings;

import io.holdfast.kv.InvalidArgumentException;
import io.holdfast.kv.Names;
import java.util.Map;
import java.util.SortedMap;
import java.util.StringJoiner;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Turns the assignments of a file in any format into keys, and rejects ambiguous ones. {@code
 * hosts[0]} and {@code hosts[1]} become one list, {@code routes[0].id} becomes {@code routes.0.id},
 * and {@code limits[eu.west]} becomes {@code limits.eu.west}. Not thread-safe.
 */
final class SettingsCollector {
  private static final Pattern ELEMENT = Pattern.compile("(.*[^.])\\[(\\d{1,9})]");

  /** The brackets that can be dropped without changing the map key that Spring binds. */
  private static final Pattern BRACKETS = Pattern.compile("(^|\\.?)\\[([\\w-]+|[\\w.-]+(?=]$))]");

  private static final Pattern INVISIBLE = Pattern.compile("[\\p{Cf}\\p{Z}&&[^ ]]");

  /** Bounds the expansion of YAML aliases. */
  private static final int MAX_NODES = 500_000;

  private record Assignment(String value, int line) {}

  private final String source;
  private final SortedMap<String, Assignment> settings = new TreeMap<>();
  private final Map<String, SortedMap<Integer, Assignment>> lists = new TreeMap<>();
  private int nodes;

  SettingsCollector(String source) {
    this.source = source;
  }

  void add(String key, String value, int line) {
    if (key.startsWith("spring.config.activate.")) {
      throw error(
          line,
          "'"
              + key
              + "' makes the settings conditional: remove it, and import each profile into its"
              + " own bucket");
    }
    var assignment = new Assignment(value, line);
    Matcher element = ELEMENT.matcher(key);
    if (!element.matches()) {
      put(normalize(key, line), assignment);
      return;
    }
    var list = lists.computeIfAbsent(normalize(element.group(1), line), name -> new TreeMap<>());
    if (list.put(Integer.valueOf(element.group(2)), assignment) != null) {
      throw duplicate(key, line);
    }
  }

  /** Counts a node of a tree, and stops a tree that is too deep or too large. */
  void visit(int depth, int line) {
    if (depth > Names.MAX_KEY_TOKENS) {
      throw error(
          line,
          "sections are nested more than " + Names.MAX_KEY_TOKENS + " deep, or contain themselves");
    }
    if (++nodes > MAX_NODES) {
      throw error(line, "the file expands to more than " + MAX_NODES + " values: split it");
    }
  }

  boolean isEmpty() {
    return settings.isEmpty() && lists.isEmpty();
  }

  /** Returns the settings. Call once, last. */
  SortedMap<String, String> finish() {
    lists.forEach((key, elements) -> put(key, join(key, elements)));
    var values = new TreeMap<String, String>();
    settings.forEach((key, assignment) -> values.put(key, assignment.value));
    return values;
  }

  private Assignment join(String key, SortedMap<Integer, Assignment> elements) {
    var text = new StringJoiner(", ");
    int line = 0;
    int expected = 0;
    for (var element : elements.entrySet()) {
      String value = element.getValue().value;
      line = element.getValue().line;
      if (hasSection(key + "." + expected) || hasSection(key + "." + (expected + 1))) {
        throw error(line, "list '" + key + "' may contain only scalar values or only sections");
      }
      if (element.getKey() != expected) {
        throw error(
            line,
            "list '%1$s' has no element %2$d: number the elements from 0, or write '%1$s.%3$d' for a map"
                .formatted(key, expected, element.getKey()));
      }
      if (value.contains(",") || !value.equals(value.strip())) {
        throw error(
            line,
            "an element of '%1$s' has a comma or surrounding whitespace: remove it, or use the keys '%1$s.0', '%1$s.1' and so on"
                .formatted(key));
      }
      text.add(value);
      expected++;
    }
    return new Assignment(text.toString(), line);
  }

  private boolean hasSection(String key) {
    return lists.containsKey(key) || !settings.subMap(key + ".", key + "/").isEmpty();
  }

  private void put(String key, Assignment assignment) {
    Assignment earlier = settings.put(key, assignment);
    if (earlier != null && !earlier.value.equals(assignment.value)) {
      throw duplicate(key, Math.max(earlier.line, assignment.line));
    }
  }

  private String normalize(String key, int line) {
    Matcher invisible = INVISIBLE.matcher(key);
    if (invisible.find()) {
      throw error(
          line,
          "key '%s' contains the invisible character U+%04X: remove it"
              .formatted(key, invisible.group().codePointAt(0)));
    }
    try {
      return Names.checkKey(
          BRACKETS.matcher(key).replaceAll(part -> part.start() == 0 ? "$2" : ".$2"));
    } catch (InvalidArgumentException e) {
      throw error(line, String.valueOf(e.getMessage()));
    }
  }

  InvalidArgumentException duplicate(String key, int line) {
    return error(line, "'" + key + "' is defined twice: remove one of them");
  }

  InvalidArgumentException nullValue(String key, int line) {
    return error(
        line, "'" + key + "' has no value: use \"\" for an empty string, or remove the key");
  }

  InvalidArgumentException secondDocument(int line) {
    return error(
        line,
        "a second document starts here, but a bucket holds one set of settings: merge the"
            + " documents, or import each profile into its own bucket");
  }

  InvalidArgumentException error(int line, String what) {
    return new InvalidArgumentException(source + ":" + line + ": " + what);
  }
}
