package io.holdfast.cli.config;

import io.holdfast.cli.DurationConverter;
import io.holdfast.cli.SizeConverter;
import io.holdfast.kv.InvalidArgumentException;
import io.holdfast.kv.time.DurationText;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.TypeConversionException;

/**
 * Reads typed values from one section of a configuration file. {@link #rejectUnknownKeys} rejects
 * keys that were never requested, so none is silently ignored. Keys are case-insensitive, as in
 * NATS. Single-use and not thread-safe.
 */
final class SectionReader {
  private static final Set<String> TRUE = Set.of("true", "yes", "on");
  private static final Set<String> FALSE = Set.of("false", "no", "off");

  /** NATS server settings that Holdfast does not support. */
  private static final Set<String> UNSUPPORTED_NATS_KEYS =
      Set.of(
          "accounts",
          "gateway",
          "leafnodes",
          "mqtt",
          "operator",
          "resolver",
          "system_account",
          "websocket");

  private final Node.Section section;
  private final String path;
  private final Set<String> known = new LinkedHashSet<>();

  /** Creates a reader; {@code path} prefixes keys in messages, such as {@code "tls."}. */
  SectionReader(Node.Section section, String path) {
    this.section = section;
    this.path = path;
  }

  SourceLocation place() {
    return section.place();
  }

  /** Looks up a key by any of its aliases. Fails if more than one alias is present. */
  @Nullable Node node(String... keys) {
    Node found = null;
    for (String key : keys) {
      known.add(key);
      for (Map.Entry<String, Node> entry : section.entries().entrySet()) {
        if (entry.getKey().toLowerCase(Locale.ROOT).equals(key)) {
          if (found != null) {
            throw entry
                .getValue()
                .place()
                .error("'" + path + entry.getKey() + "' duplicates an equivalent key: remove one");
          }
          found = entry.getValue();
        }
      }
    }
    return found;
  }

  @Nullable String text(String... keys) {
    Node node = node(keys);
    return node == null ? null : text(node, keys[0]);
  }

  /** Returns the non-blank text of {@code node}; {@code key} is used in errors. */
  String text(Node node, String key) {
    if (!(node instanceof Node.Text text)) {
      throw error(node, key, "is " + node.kind() + ", expected one value");
    }
    if (text.text().isBlank()) {
      throw error(node, key, "is empty: give a value, or remove the key");
    }
    return text.text();
  }

  /** Reads a single value or a list of values. */
  List<String> texts(Node node, String key) {
    if (!(node instanceof Node.Items list)) {
      return List.of(text(node, key));
    }
    var all = new ArrayList<String>();
    list.items().forEach(item -> all.add(text(item, key)));
    return all;
  }

  @Nullable Path path(String key) {
    Node node = node(key);
    return node == null ? null : ConfigFiles.resolveSibling(node.place().file(), text(node, key));
  }

  /** Reads a required file path. A missing key is reported at {@code of}, this section's node. */
  Path requiredPath(Node of, String key) {
    Path file = path(key);
    if (file == null) {
      throw error(of, key, "is missing: specify a PEM file");
    }
    return file;
  }

  @Nullable Integer number(int min, int max, String... keys) {
    Node node = node(keys);
    return node == null ? null : number(node, text(node, keys[0]), min, max, keys[0]);
  }

  int number(Node node, String text, int min, int max, String key) {
    try {
      int number = Integer.parseInt(text);
      if (number >= min && number <= max) {
        return number;
      }
    } catch (NumberFormatException e) {
      // Reported below.
    }
    throw error(node, key, "is '" + text + "', expected a number from " + min + " to " + max);
  }

  boolean flag(String key) {
    Node node = node(key);
    if (node == null) {
      return false;
    }
    String word = text(node, key).toLowerCase(Locale.ROOT);
    if (!TRUE.contains(word) && !FALSE.contains(word)) {
      throw error(node, key, "is '" + word + "', expected true or false");
    }
    return TRUE.contains(word);
  }

  /** Reads a size in bytes: {@code 500}, {@code 64k} or {@code 64kb}, {@code 256m}, {@code 1g}. */
  @Nullable Long size(long min, long max, String key) {
    Node node = node(key);
    if (node == null) {
      return null;
    }
    String text = text(node, key).toLowerCase(Locale.ROOT);
    long bytes;
    try {
      bytes = new SizeConverter().convert(text.replaceFirst("(?<=[kmg])i?b$", ""));
    } catch (TypeConversionException e) {
      throw error(node, key, "is invalid: " + e.getMessage());
    }
    if (bytes < min || bytes > max) {
      throw error(node, key, "is " + bytes + " bytes, expected " + min + " to " + max);
    }
    return bytes;
  }

  /** Reads a duration such as {@code 250ms}. A plain number means seconds, as in NATS. */
  @Nullable Duration duration(Duration min, String key) {
    Node node = node(key);
    return node == null ? null : duration(node, min, key);
  }

  Duration duration(Node node, Duration min, String key) {
    String text = text(node, key);
    Duration found;
    try {
      found =
          text.matches("\\d{1,6}(\\.\\d{1,3})?")
              ? Duration.ofMillis(Math.round(Double.parseDouble(text) * 1000))
              : new DurationConverter().convert(text);
    } catch (TypeConversionException e) {
      throw error(node, key, "is invalid: " + e.getMessage());
    }
    if (found.compareTo(min) < 0) {
      throw error(
          node,
          key,
          "is " + DurationText.of(found) + ", expected at least " + DurationText.of(min));
    }
    return found;
  }

  @Nullable SectionReader section(String key) {
    Node node = node(key);
    return node == null ? null : section(node, key);
  }

  /** Reads {@code node} as a section; {@code key} is used in errors. */
  SectionReader section(Node node, String key) {
    if (node instanceof Node.Section inner) {
      return new SectionReader(inner, path + key + ".");
    }
    throw error(node, key, "is " + node.kind() + ", expected a section: " + key + " { … }");
  }

  /** Reads a list of sections, numbered in messages. Returns null if the key is absent. */
  @Nullable List<SectionReader> sections(String key) {
    Node node = node(key);
    if (node == null) {
      return null;
    }
    if (!(node instanceof Node.Items list)) {
      throw error(node, key, "is " + node.kind() + ", expected a list: " + key + " [ { … } ]");
    }
    var all = new ArrayList<SectionReader>();
    for (Node item : list.items()) {
      all.add(section(item, key + "[" + (all.size() + 1) + "]"));
    }
    return all;
  }

  /** Returns all entries, for sections whose keys are user-defined names. */
  Map<String, Node> entries() {
    return section.entries();
  }

  /** Creates an error that names {@code key}, followed by {@code what}. */
  InvalidArgumentException error(Node node, String key, String what) {
    return node.place().error("'" + path + key + "' " + what);
  }

  /** Calls the supplier and adds the location of {@code node} to any validation error. */
  <T> T at(Node node, String key, java.util.function.Supplier<T> made) {
    try {
      return made.get();
    } catch (InvalidArgumentException e) {
      throw new InvalidArgumentException(
          node.place() + ": '" + path + key + "': " + e.getMessage(), e);
    }
  }

  /** Rejects any key that was not requested. */
  void rejectUnknownKeys() {
    section
        .entries()
        .forEach(
            (key, node) -> {
              String lower = key.toLowerCase(Locale.ROOT);
              if (!known.contains(lower)) {
                throw error(
                    node,
                    key,
                    path.isEmpty() && UNSUPPORTED_NATS_KEYS.contains(lower)
                        ? "is a NATS server setting that Holdfast does not support: remove it"
                        : "is unknown; valid keys: " + String.join(", ", known));
              }
            });
  }
}
