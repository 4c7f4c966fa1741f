package io.holdfast.cli.settings.format;

import io.holdfast.kv.InvalidArgumentException;
import io.holdfast.kv.internal.TextDecoder;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Reads and writes {@code .env} files. Names are kept as written, and nothing is expanded. */
final class EnvFile {
  private static final Pattern IGNORED = Pattern.compile("(?:\\s++|#[^\\n]*+)++");
  private static final Pattern NAME = Pattern.compile("(?:export[ \\t]+)?([^\\s=]+)[ \\t]*=");
  private static final Pattern QUOTED =
      Pattern.compile(
          "[ \\t]*(?:'([^']*)'|\"((?:[^\"\\\\]++|\\\\.)*+)\")[ \\t]*(?:#[^\\n]*)?(?=\\n|\\z)",
          Pattern.DOTALL);
  private static final Pattern UNQUOTED = Pattern.compile("(?![ \\t]*['\"`])[^\\n]*+(?<!\\\\)");
  private static final Pattern ESCAPE = Pattern.compile("\\\\([nrt\"\\\\$`\\n])");

  private EnvFile() {}

  static void read(String text, SettingsCollector settings) {
    int line = 1;
    for (int at = 0; at < text.length(); ) {
      Matcher ignored = IGNORED.matcher(text).region(at, text.length());
      int end = ignored.lookingAt() ? ignored.end() : assignment(text, at, line, settings);
      line += TextDecoder.lineAt(text.substring(at, end), end - at) - 1;
      at = end;
    }
  }

  /** Reads one assignment and returns where it ends. */
  private static int assignment(String text, int at, int line, SettingsCollector settings) {
    Matcher name = NAME.matcher(text).region(at, text.length());
    if (!name.lookingAt()) {
      throw settings.error(line, "expected NAME=VALUE, or a comment that starts with '#'");
    }
    settings.checkPath(name.group(1), line);
    Matcher value = QUOTED.matcher(text).region(name.end(), text.length());
    if (value.lookingAt()) {
      settings.add(
          name.group(1), value.group(1) != null ? value.group(1) : unescape(value.group(2)), line);
    } else if (value.usePattern(UNQUOTED).lookingAt()) {
      settings.add(name.group(1), value.group().split("[ \\t]#", 2)[0].strip(), line);
    } else {
      throw settings.error(
          line,
          "cannot tell where the value of '"
              + name.group(1)
              + "' ends: put all of it in one pair of quotes");
    }
    return value.end();
  }

  private static String unescape(String text) {
    return ESCAPE
        .matcher(text)
        .replaceAll(escape ->
            switch (escape.group(1)) {
              case "n" -> "\n";
              case "r" -> "\r";
              case "t" -> "\t";
              case "\n" -> "";
              default -> "$1";
            });
  }

  static String write(Map<String, String> settings) {
    var text = new StringBuilder();
    settings.forEach((key, value) -> {
      // People source these files, so a key must not be able to carry shell syntax.
      if (!key.matches("[\\w.-]+")) {
        throw new InvalidArgumentException(
            "key '" + key + "' cannot be written to an env file: use another format");
      }
      if (value.indexOf('\0') >= 0) {
        throw new InvalidArgumentException(
            "the value of '%s' has a NUL character, which an env file cannot hold: use another format"
                .formatted(key));
      }
      String escaped = value.replaceAll("[\"\\\\$`]", "\\\\$0").replace("\r", "\\r");
      text.append(key).append("=\"").append(escaped).append("\"\n");
    });
    return text.toString();
  }
}
