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
import java.util.Locale;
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
  private static final String INCLUDE = "include";

  private final Path file;
  private final String text;
  private final UnaryOperator<@Nullable String> environment;
  private final Collection<Path> opened;
  private final int depth;

  /** The open sections, innermost first, including those of the including files. */
  private final Deque<Node.Section> scopes;

  private int at;
  private int line = 1;
  private int nesting;

  private ConfigParser(
      Path file,
      String text,
      UnaryOperator<@Nullable String> environment,
      Collection<Path> opened,
      int depth,
      Deque<Node.Section> scopes) {
    this.opened = opened;
    this.scopes = scopes;
    this.file = file;
    this.text = text;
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
    return read(file, environment, opened, 0, new ArrayDeque<>());
  }

  private static Node.Section read(
      Path file,
      UnaryOperator<@Nullable String> environment,
      Collection<Path> opened,
      int depth,
      Deque<Node.Section> scopes)
      throws IOException {
    opened.add(file);
    return new ConfigParser(file, ConfigFiles.read(file), environment, opened, depth, scopes).all();
  }

  private Node.Section all() throws IOException {
    skipBlank();
    SourceLocation begin = here();
    if (peek() == '{') {
      Node.Section whole = section();
      skipBlank();
      if (!atEnd()) {
        throw here().error("unexpected text after the final '}': remove it");
      }
      return whole;
    }
    return entries(begin, false);
  }

  private Node.Section section() throws IOException {
    SourceLocation begin = here();
    deeper(begin);
    at++;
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
      skipBlank();
      if (atEnd()) {
        if (braced) {
          throw begin.error("unclosed '{': add a matching '}'");
        }
        return scopes.pop();
      }
      if (peek() == '}') {
        if (!braced) {
          throw here().error("unmatched '}': remove it");
        }
        at++;
        return scopes.pop();
      }
      entry(section.entries());
    }
  }

  private void entry(Map<String, Node> entries) throws IOException {
    SourceLocation where = here();
    boolean bare = peek() != '"' && peek() != '\'';
    String key = key();
    if (bare && key.equals(INCLUDE)) {
      include(where, entries);
    } else {
      beginValue(key);
      put(entries, key, value(key));
    }
    endValue(key);
  }

  private void include(SourceLocation where, Map<String, Node> entries) throws IOException {
    beginValue(INCLUDE);
    if (!(value(INCLUDE) instanceof Node.Text name)) {
      throw where.error("include needs a file name, as in include \"users.conf\"");
    }
    if (depth + 1 > MAX_DEPTH) {
      throw where.error(
          "includes are nested more than " + MAX_DEPTH + " deep: check for a circular include");
    }
    Node.Section included =
        read(ConfigFiles.resolveSibling(file, name.text()), environment, opened, depth + 1, scopes);
    scopes.element().variables().addAll(included.variables());
    included.entries().forEach((key, node) -> put(entries, key, node));
  }

  private static void put(Map<String, Node> entries, String key, Node value) {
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

  private String key() {
    char first = peek();
    if (first == '"' || first == '\'') {
      return quoted("a key");
    }
    int begin = at;
    while (!atEnd() && ":={}[],;\"'".indexOf(peek()) < 0 && !Character.isWhitespace(peek())) {
      at++;
    }
    if (begin == at) {
      throw here().error("'" + first + "' found where a key was expected: use key: value");
    }
    return text.substring(begin, at);
  }

  /** Skips to a key's value. Only a section or list may start on a later line. */
  private void beginValue(String key) {
    SourceLocation where = here();
    skipSpaces();
    if (!atEnd() && (peek() == ':' || peek() == '=')) {
      at++;
      skipSpaces();
    }
    boolean sameLine = !atEnd() && !endsLine();
    if (!sameLine) {
      skipBlank();
    }
    if (atEnd() || (!sameLine && peek() != '{' && peek() != '[') || ",;}]".indexOf(peek()) >= 0) {
      throw where.error("key '" + key + "' has no value: write " + key + ": VALUE");
    }
  }

  private void endValue(String key) {
    skipSpaces();
    if (!atEnd() && !endsLine() && ",;}]".indexOf(peek()) < 0) {
      throw here()
          .error(
              "unexpected text after the value of '"
                  + key
                  + "': quote values that contain spaces, and put each key on its own line");
    }
  }

  private Node value(String key) throws IOException {
    SourceLocation where = here();
    return switch (peek()) {
      case '{' -> section();
      case '[' -> list(key);
      case '"', '\'' -> new Node.Text(where, quoted("the value of '" + key + "'"));
      default -> text.startsWith("(\n", at) ? block() : bare(key);
    };
  }

  private Node.Items list(String key) throws IOException {
    SourceLocation begin = here();
    deeper(begin);
    at++;
    var items = new ArrayList<Node>();
    while (true) {
      skipBlank();
      if (atEnd()) {
        throw begin.error("unclosed '[': add a matching ']'");
      }
      if (peek() == ']') {
        at++;
        nesting--;
        return new Node.Items(begin, items);
      }
      if (peek() == '}') {
        throw here()
            .error(
                "unexpected '}' in the list that starts at line "
                    + begin.line()
                    + ": close the list with ']'");
      }
      items.add(value(key));
      endValue(key);
    }
  }

  /** Reads the lines up to one that holds only a closing parenthesis. */
  private Node block() {
    SourceLocation where = here();
    int end = (text + "\n").indexOf("\n)\n", at);
    if (end < 0) {
      throw where.error("unclosed '(': add a line with only ')'");
    }
    String value = text.substring(at + 1, end + 1);
    line += (int) value.chars().filter(c -> c == '\n').count();
    at = end + 2;
    return new Node.Text(where, value);
  }

  private Node bare(String key) {
    SourceLocation where = here();
    if (text.startsWith("${", at)) {
      throw where.error("the value of '" + key + "' has braces: write a variable as $NAME");
    }
    int begin = at;
    while (!atEnd() && ",;]}\"'{[".indexOf(peek()) < 0 && !Character.isWhitespace(peek())) {
      at++;
    }
    String word = text.substring(begin, at);
    if (word.isEmpty()) {
      throw where.error("the value of '" + key + "' is invalid: put it in quotes");
    }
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
    return new Node.Text(where, value);
  }

  private String quoted(String what) {
    SourceLocation begin = here();
    char quote = text.charAt(at++);
    var value = new StringBuilder();
    while (!atEnd() && peek() != quote && peek() != '\n') {
      char next = text.charAt(at++);
      value.append(next == '\\' && quote == '"' ? escaped(begin, what) : next);
    }
    if (atEnd() || peek() != quote) {
      throw begin.error(what + " has no closing " + quote + ": add one on the same line");
    }
    at++;
    return value.toString();
  }

  private char escaped(SourceLocation where, String what) {
    char kind = atEnd() ? '\n' : text.charAt(at++);
    return switch (kind) {
      case '"', '\\', '/' -> kind;
      case 'n' -> '\n';
      case 'r' -> '\r';
      case 't' -> '\t';
      case 'u' -> hexadecimal(4, where, what);
      case 'x' -> hexadecimal(2, where, what);
      default ->
          throw where.error(
              what
                  + " has an invalid escape (valid after '\\': \" \\ / n r t u x): use \\\\"
                  + " for a backslash, or use single quotes");
    };
  }

  private char hexadecimal(int count, SourceLocation where, String what) {
    int end = Math.min(text.length(), at + count);
    String digits = text.substring(at, end);
    if (!digits.matches("\\p{XDigit}{" + count + "}")) {
      throw where.error(what + " has an escape that needs " + count + " hexadecimal digits");
    }
    at = end;
    return (char) Integer.parseInt(digits.toLowerCase(Locale.ROOT), 16);
  }

  private SourceLocation here() {
    return new SourceLocation(file, line);
  }

  private boolean atEnd() {
    return at >= text.length();
  }

  private char peek() {
    return atEnd() ? '\0' : text.charAt(at);
  }

  private boolean endsLine() {
    return peek() == '\n' || peek() == '#' || text.startsWith("//", at);
  }

  private void skipSpaces() {
    while (!atEnd() && peek() != '\n' && Character.isWhitespace(peek())) {
      at++;
    }
  }

  /** Skips whitespace, commas, semicolons and comments. */
  private void skipBlank() {
    while (!atEnd()) {
      if (peek() == '#' || text.startsWith("//", at)) {
        int end = text.indexOf('\n', at);
        at = end < 0 ? text.length() : end;
      } else if (Character.isWhitespace(peek()) || peek() == ',' || peek() == ';') {
        line += peek() == '\n' ? 1 : 0;
        at++;
      } else {
        return;
      }
    }
  }
}
