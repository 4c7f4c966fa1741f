package io.holdfast.cli.config;

import io.holdfast.cli.support.DurationConverter;
import io.holdfast.kv.InvalidArgumentException;
import io.holdfast.kv.internal.text.DurationText;
import io.holdfast.kv.internal.text.Excerpt;
import io.holdfast.net.internal.wire.GoDuration;
import java.math.BigInteger;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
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

  private static final Pattern AMOUNT = Pattern.compile("(\\d{1,19})(?:([kmgtpe])(i?b?))?");

  private final Findings findings;

  private final Node.Section section;
  private final String path;
  private final Set<String> known = new LinkedHashSet<>();

  /** Creates a reader; {@code path} prefixes keys in messages, such as {@code "tls."}. */
  SectionReader(Node.Section section, String path, Findings findings) {
    this.findings = findings;
    this.section = section;
    this.path = path;
  }

  SourceLocation place() {
    return section.place();
  }

  /** Looks up a key by any of its aliases. It is an error if more than one is present. */
  @Nullable Node node(String... keys) {
    Node found = null;
    for (String key : keys) {
      known.add(key);
      for (Map.Entry<String, Node> entry : section.entries().entrySet()) {
        if (NatsKeys.spells(key, entry.getKey().toLowerCase(Locale.ROOT))) {
          if (found != null && !found.equals(entry.getValue())) {
            report(entry.getValue(), entry.getKey(), "duplicates an equivalent key: remove one");
          }
          found = entry.getValue();
        }
      }
    }
    return found;
  }

  @Nullable String text(String... keys) {
    return optional(node -> text(node, keys[0]), keys);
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
    return list.items().stream().map(item -> text(item, key)).toList();
  }

  @Nullable Path path(String key) {
    return optional(node -> ConfigFiles.resolveSibling(node.place().file(), text(node, key)), key);
  }

  /**
   * Reads a required file path. A missing key is reported at {@code of}, this section's node. After
   * an error the result is an empty path.
   */
  Path requiredPath(Node of, String key) {
    if (node(key) == null) {
      report(of, key, "is missing: specify a PEM file");
    }
    return Objects.requireNonNullElse(path(key), Path.of(""));
  }

  @Nullable Integer number(int min, int max, String... keys) {
    return optional(node -> number(node, text(node, keys[0]), min, max, keys[0]), keys);
  }

  /** Reads a number for which -1 stands for {@code special}, such as no limit or any port. */
  @Nullable Integer numberOr(int special, int min, int max, String... keys) {
    return node(keys) instanceof Node.Text value && value.text().equals("-1")
        ? Integer.valueOf(special)
        : number(min, max, keys);
  }

  int number(Node node, String text, int min, int max, String key) {
    long number = amount(text.replaceFirst("^[+]", ""), 1000);
    if (number >= min && number <= max) {
      return (int) number;
    }
    throw invalid(
        node, key, text, "is '" + text + "', expected a number from " + min + " to " + max);
  }

  /**
   * Parses digits with a unit such as {@code kb}, or returns -1. A bare {@code k} is {@code kilo}.
   */
  private static long amount(String text, int kilo) {
    Matcher parts = AMOUNT.matcher(text.toLowerCase(Locale.ROOT));
    if (!parts.matches()) {
      return -1;
    }
    var amount = new BigInteger(parts.group(1));
    if (parts.group(2) != null) {
      var base = BigInteger.valueOf(parts.group(3).isEmpty() ? kilo : 1024);
      amount = amount.multiply(base.pow("kmgtpe".indexOf(parts.group(2)) + 1));
    }
    return amount.bitLength() < Long.SIZE ? amount.longValue() : -1;
  }

  boolean flag(String key) {
    return Boolean.TRUE.equals(optional(node -> flag(node, key), key));
  }

  private boolean flag(Node node, String key) {
    String word = text(node, key).toLowerCase(Locale.ROOT);
    if (!TRUE.contains(word) && !FALSE.contains(word)) {
      throw invalid(node, key, word, "is '" + word + "', expected true or false");
    }
    return TRUE.contains(word);
  }

  /** Reads a size in bytes: {@code 500}, {@code 64k} or {@code 64kb}, {@code 256m}, {@code 1g}. */
  @Nullable Long size(long min, long max, String key) {
    return optional(node -> size(node, min, max, key), key);
  }

  private long size(Node node, long min, long max, String key) {
    String text = text(node, key);
    long bytes = amount(text, 1024);
    if (bytes < 0) {
      throw invalid(
          node,
          key,
          text,
          "is invalid: '"
              + text
              + "' is not a size: use a value such as 500, 64k, 256m or 1g, from "
              + min
              + " to "
              + max
              + " bytes");
    }
    if (bytes < min || bytes > max) {
      throw error(node, key, "is " + bytes + " bytes, expected " + min + " to " + max);
    }
    return bytes;
  }

  /** Reads a duration such as {@code 250ms}. A plain number means seconds, as in NATS. */
  @Nullable Duration duration(Duration min, String key) {
    return optional(node -> duration(node, min, key), key);
  }

  Duration duration(Node node, Duration min, String key) {
    String text = text(node, key);
    Duration found;
    try {
      found =
          text.matches("\\d{1,6}(\\.\\d{1,3})?")
              ? Duration.ofMillis(Math.round(Double.parseDouble(text) * 1000))
              : GoDuration.parse(text).orElseGet(() -> new DurationConverter().convert(text));
    } catch (TypeConversionException e) {
      throw invalid(node, key, text, "is invalid: " + e.getMessage());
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
      return new SectionReader(inner, path + key + ".", findings);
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

  /** Like {@link #error}, for a mistake in {@code value} itself. */
  InvalidArgumentException invalid(Node node, String key, String value, String what) {
    return UnsetVariables.attribute(
        path + key, value, error(node, key, what.replace(value, Excerpt.of(value))));
  }

  /** Calls the supplier and adds the location of {@code node} to any validation error. */
  <T> T at(Node node, String key, Supplier<T> made) {
    return at(node, key, "", made);
  }

  /** The same for a supplier that parses {@code value}. */
  <T> T at(Node node, String key, String value, Supplier<T> made) {
    try {
      return made.get();
    } catch (InvalidArgumentException e) {
      String message = node.place() + ": '" + path + key + "': " + e.getMessage();
      throw UnsetVariables.attribute(path + key, value, new InvalidArgumentException(message, e));
    }
  }

  /** Reads a key if it is present. An invalid value is reported and counts as absent. */
  <T> @Nullable T optional(Function<Node, T> read, String... keys) {
    Node node = node(keys);
    return node == null
        ? null
        : attempt(() -> Optional.of(read.apply(node)), Optional.<T>empty()).orElse(null);
  }

  /** Returns what {@code read} returns, or reports its error and returns {@code fallback}. */
  <T> T attempt(Supplier<T> read, T fallback) {
    try {
      return read.get();
    } catch (InvalidArgumentException e) {
      findings.error(e);
      return fallback;
    }
  }

  /** Reports an error and lets reading continue. */
  void report(Node node, String key, String what) {
    findings.error(error(node, key, what));
  }

  void report(InvalidArgumentException error) {
    findings.error(error);
  }

  /** Warns of a value that is valid, but probably not what was meant. */
  void warn(Node node, String key, String what) {
    findings.warn(String.valueOf(error(node, key, what).getMessage()));
  }

  /** Accepts a key that has no effect, with a warning if it is present. */
  void ignore(String key, String hint) {
    if (node(key) != null) {
      findings.ignored(path + key + hint);
    }
  }

  /** Reports every key that was neither requested nor used as a variable. */
  void rejectUnknownKeys() {
    section.entries().forEach(this::checkKnown);
  }

  private void checkKnown(String key, Node node) {
    String lower = key.toLowerCase(Locale.ROOT);
    if (known.stream().anyMatch(each -> NatsKeys.spells(each, lower))) {
      return;
    }
    String hint = NatsKeys.hint(path + lower);
    String remedy = NatsKeys.remedy(path + lower);
    if (hint != null) {
      findings.ignored(path + lower + hint);
    } else if (remedy != null) {
      report(node, key, "is a NATS server setting that Holdfast does not support: " + remedy);
    } else if (!section.variables().contains(key)) {
      report(node, key, "is unknown; valid keys: " + String.join(", ", known));
    }
  }
}
