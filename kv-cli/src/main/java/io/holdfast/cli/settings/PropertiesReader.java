package io.holdfast.cli.settings;

import io.holdfast.config.PropertiesText;
import io.holdfast.kv.InvalidArgumentException;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

/** Reads properties one logical line at a time, so that errors can name the line. */
final class PropertiesReader {
  /** Java would take the first word of "export A=1" or "New York=5" as the key. */
  private static final Pattern BLANK_IN_KEY = Pattern.compile("[^\\s=:\\\\]+\\s+[^\\s=:][^=:]*=");

  /** A section or comment of another format, which Java would take as a key. */
  private static final Pattern FOREIGN = Pattern.compile("\\[[^=]*$|;|//|---");

  private final SettingsCollector settings;

  PropertiesReader(SettingsCollector settings) {
    this.settings = settings;
  }

  void read(String text) {
    List<String> lines = text.lines().toList();
    int separator = 0;
    for (int next = 0; next < lines.size(); ) {
      String line = lines.get(next++).stripLeading();
      int number = next;
      // As in Spring Boot, dashes next to another comment are decoration.
      if (line.matches("[#!]---\\s*")
          && !settings.isEmpty()
          && !isComment(lines, next - 2)
          && !isComment(lines, next)) {
        separator = number;
      }
      if (line.isEmpty() || isComment(lines, next - 1)) {
        continue;
      }
      if (separator > 0) {
        throw settings.secondDocument(separator);
      }
      var logical = new StringBuilder(line);
      while (continues(lines.get(next - 1)) && next < lines.size()) {
        logical.append('\n').append(lines.get(next++));
      }
      assignment(logical.toString(), number);
    }
  }

  private void assignment(String text, int line) {
    if (FOREIGN.matcher(text).lookingAt()) {
      throw settings.error(
          line, "expected KEY=VALUE: start comments with '#', and write sections as key prefixes");
    }
    if (BLANK_IN_KEY.matcher(text).lookingAt()) {
      throw settings.error(
          line,
          text.startsWith("export ")
              ? "this is a shell assignment: use --format env"
              : "the key contains a blank: use '-' or '_' instead");
    }
    Map<String, String> parsed;
    try {
      parsed = PropertiesText.read("line", text);
    } catch (InvalidArgumentException e) {
      throw settings.error(line, "malformed Unicode escape: write a backslash as \\\\");
    }
    parsed.forEach((key, value) -> settings.add(key, value, line));
  }

  private static boolean isComment(List<String> lines, int index) {
    String line = index < lines.size() ? lines.get(index).stripLeading() : "";
    return line.startsWith("#") || line.startsWith("!");
  }

  private static boolean continues(String line) {
    return line.replace("\\\\", "").endsWith("\\");
  }
}
