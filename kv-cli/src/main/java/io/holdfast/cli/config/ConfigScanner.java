package io.holdfast.cli.config;

import java.nio.file.Path;
import java.util.Locale;

/** Reads the keys and scalars of one file for a {@link ConfigParser}. Not thread-safe. */
final class ConfigScanner {
  private final Path file;
  private final String text;
  private int at;
  private int line = 1;

  ConfigScanner(Path file, String text) {
    this.file = file;
    this.text = text;
  }

  String key() {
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
  void beginValue(String key) {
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

  void endValue(String key) {
    skipSpaces();
    if (!atEnd() && !endsLine() && ",;}]".indexOf(peek()) < 0) {
      throw here()
          .error(
              "unexpected text after the value of '"
                  + key
                  + "': quote values that contain spaces, and put each key on its own line");
    }
  }

  /** Reads the lines up to one that holds only a closing parenthesis. */
  Node block() {
    SourceLocation where = here();
    int end = text.indexOf("\n)\n", at);
    if (end < 0 && text.endsWith("\n)")) {
      end = text.length() - 2;
    }
    if (end < 0) {
      throw where.error("unclosed '(': add a line with only ')'");
    }
    String value = text.substring(at + 1, end + 1);
    line += (int) value.chars().filter(c -> c == '\n').count();
    at = end + 2;
    return new Node.Text(where, value);
  }

  /** Reads an unquoted value. */
  String word(String key) {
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
    return word;
  }

  String quoted(String what) {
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

  SourceLocation here() {
    return new SourceLocation(file, line);
  }

  boolean atEnd() {
    return at >= text.length();
  }

  char peek() {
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
  void skipBlank() {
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

  boolean atBlock() {
    return text.startsWith("(\n", at);
  }

  /** Skips the bracket or brace that {@link #peek} has returned. */
  void skip() {
    at++;
  }
}
