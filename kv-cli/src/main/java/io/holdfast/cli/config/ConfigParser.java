package io.holdfast.cli.config;

import io.holdfast.kv.InvalidArgumentException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Deque;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Parses the NATS server configuration syntax, a superset of JSON: {@code key: value}, {@code key =
 * value} or {@code key value}; sections in braces; lists in brackets; {@code #} and {@code //}
 * comments; {@code include FILE}; and {@code $NAME} variables of the file or the environment.
 * Single-use and not thread-safe.
 */
final class ConfigParser {
  private static final int MAX_DEPTH = 16;
  private static final int MAX_KEY_LENGTH = 256;
  private static final int MAX_KEYS = 10_000;
  private static final String INCLUDE = "include";

  private final Path file;
  private final ConfigScanner in;
  private final UnaryOperator<@Nullable String> environment;
  private final ConfigSize size;
  private final int depth;

  /** The open sections, innermost first, including those of the including files. */
  private final Deque<Node.Section> scopes;

  private int nesting;

  private ConfigParser(
      Path file,
      String text,
      UnaryOperator<@Nullable String> environment,
      ConfigSize size,
      int depth,
      Deque<Node.Section> scopes) {
    this.size = size;
    this.scopes = scopes;
    this.file = file;
    this.in = new ConfigScanner(file, text);
    this.environment = environment;
    this.depth = depth;
  }

  /**
   * Parses a file and its includes.
   *
   * @param environment returns a variable's value, or null
   * @param opened collects the files that are read
   * @throws InvalidArgumentException if the syntax is invalid; the message names the file and line
   * @throws IOException if a file cannot be read
   */
  static Node.Section read(
      Path file, UnaryOperator<@Nullable String> environment, Collection<Path> opened)
      throws IOException {
    return read(
        file,
        new SourceLocation(file, 1),
        environment,
        new ConfigSize(opened),
        0,
        new ArrayDeque<>());
  }

  private static Node.Section read(
      Path file,
      SourceLocation includedAt,
      UnaryOperator<@Nullable String> environment,
      ConfigSize size,
      int depth,
      Deque<Node.Section> scopes)
      throws IOException {
    size.addFile(file, includedAt);
    String text = ConfigFiles.read(file);
    size.addText(text, includedAt);
    return new ConfigParser(file, text, environment, size, depth, scopes).all();
  }

  private Node.Section all() throws IOException {
    in.skipBlank();
    SourceLocation begin = in.here();
    if (in.peek() == '{') {
      Node.Section whole = section();
      in.skipBlank();
      if (!in.atEnd()) {
        throw in.here().error("unexpected text after the final '}': remove it");
      }
      return whole;
    }
    return entries(begin, false);
  }

  private Node.Section section() throws IOException {
    SourceLocation begin = in.here();
    deeper(begin);
    in.skip();
    Node.Section section = entries(begin, true);
    nesting--;
    return section;
  }

  private void deeper(SourceLocation where) {
    if (++nesting + depth > MAX_DEPTH) {
      throw where.error(
          "sections and lists are nested more than " + MAX_DEPTH + " deep: reduce the nesting");
    }
  }

  private Node.Section entries(SourceLocation begin, boolean braced) throws IOException {
    var section = new Node.Section(begin, new LinkedHashMap<>(), new HashSet<>());
    scopes.push(section);
    while (true) {
      in.skipBlank();
      if (in.atEnd()) {
        if (braced) {
          throw begin.error("unclosed '{': add a matching '}'");
        }
        return scopes.pop();
      }
      if (in.peek() == '}') {
        if (!braced) {
          throw in.here().error("unmatched '}': remove it");
        }
        in.skip();
        return scopes.pop();
      }
      entry(section.entries());
    }
  }

  private void entry(Map<String, Node> entries) throws IOException {
    SourceLocation where = in.here();
    boolean bare = in.peek() != '"' && in.peek() != '\'';
    String key = in.key();
    if (key.length() > MAX_KEY_LENGTH) {
      throw where.error("a key can have at most " + MAX_KEY_LENGTH + " characters: shorten it");
    }
    if (bare && key.equals(INCLUDE)) {
      include(where, entries);
    } else {
      in.beginValue(key);
      put(entries, key, value(key));
    }
    in.endValue(key);
  }

  private void include(SourceLocation where, Map<String, Node> entries) throws IOException {
    in.beginValue(INCLUDE);
    if (!(value(INCLUDE) instanceof Node.Text name)) {
      throw where.error("include needs a file name, as in include \"users.conf\"");
    }
    if (depth + 1 > MAX_DEPTH) {
      throw where.error(
          "includes are nested more than " + MAX_DEPTH + " deep: check for a circular include");
    }
    Node.Section included =
        read(
            ConfigFiles.resolveSibling(file, name.text()),
            where,
            environment,
            size,
            depth + 1,
            scopes);
    scopes.element().variables().addAll(included.variables());
    included.entries().forEach((key, node) -> put(entries, key, node));
  }

  private static void put(Map<String, Node> entries, String key, Node value) {
    if (entries.size() == MAX_KEYS) {
      throw value.place().error("a section can have at most " + MAX_KEYS + " keys: remove some");
    }
    Node before = entries.putIfAbsent(key, value);
    if (before != null) {
      throw value
          .place()
          .error(
              "key '"
                  + key
                  + "' is defined twice, first at "
                  + before.place()
                  + ": remove one of them");
    }
  }

  private Node value(String key) throws IOException {
    SourceLocation where = in.here();
    size.addValue(where);
    return switch (in.peek()) {
      case '{' -> section();
      case '[' -> list(key);
      case '"', '\'' -> new Node.Text(where, in.quoted("the value of '" + key + "'"));
      default -> in.atBlock() ? in.block() : bare(key);
    };
  }

  private Node.Items list(String key) throws IOException {
    SourceLocation begin = in.here();
    deeper(begin);
    in.skip();
    var items = new ArrayList<Node>();
    while (true) {
      in.skipBlank();
      if (in.atEnd()) {
        throw begin.error("unclosed '[': add a matching ']'");
      }
      if (in.peek() == ']') {
        in.skip();
        nesting--;
        return new Node.Items(begin, items);
      }
      if (in.peek() == '}') {
        throw in.here()
            .error(
                "unexpected '}' in the list that starts at line "
                    + begin.line()
                    + ": close the list with ']'");
      }
      items.add(value(key));
      in.endValue(key);
    }
  }

  private Node bare(String key) {
    SourceLocation where = in.here();
    String word = in.word(key);
    if (word.equals("null")) {
      throw where.error("the value of '" + key + "' is null: remove the key, or quote the word");
    }
    // A word that starts with $2 is a bcrypt hash, not a variable.
    return word.startsWith("$") && !word.startsWith("$2")
        ? variable(where, word.substring(1))
        : new Node.Text(where, word);
  }

  private Node variable(SourceLocation where, String name) {
    for (Node.Section scope : scopes) {
      Node defined = scope.entries().get(name);
      if (defined != null) {
        scope.variables().add(name);
        size.addCopy(defined, where);
        return defined;
      }
    }
    String value = environment.apply(name);
    if (value == null) {
      throw where.error(
          "environment variable '"
              + name
              + "' is not set: set it, define it earlier in the file, or quote a literal value that starts with '$'");
    }
    size.addText(value, where);
    return new Node.Text(where, value);
  }
}
