package io.holdfast.cli.settings.format;

import io.holdfast.config.internal.text.PropertiesText;
import io.holdfast.kv.InvalidArgumentException;
import java.util.Iterator;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Reads properties one logical line at a time, so that errors can name the line. */
final class PropertiesReader {
  /** Java would take the first word of "export A=1" or "New York=5" as the key. */
  private static final Pattern BLANK_IN_KEY = Pattern.compile("[^\\s=:\\\\]+\\s+[^\\s=:][^=:]*=");

  /** A section or comment of another format, which Java would take as a key. */
  private static final Pattern FOREIGN = Pattern.compile("\\[[^=]*$|;|//|---");

  private static final Pattern SEPARATOR = Pattern.compile("[#!]---\\s*");

  /** The start of Spring Boot's short form of a list, {@code hosts[]=a,b}. */
  private static final Pattern LIST = Pattern.compile("([^\\s=:]+)\\[]\\s*[=:\\s]");

  private static final Pattern ELEMENT =
      Pattern.compile("((?:[^,\\\\]++|\\\\.?)*+),?", Pattern.DOTALL);

  private final SettingsCollector settings;

  PropertiesReader(SettingsCollector settings) {
    this.settings = settings;
  }

  void read(String text) {
    Iterator<String> lines = text.lines().iterator();
    String lastComment = "";
    for (int number = 1; lines.hasNext(); number++) {
      String physical = lines.next();
      String line = physical.stripLeading();
      if (line.startsWith("#") || line.startsWith("!")) {
        // As in Spring Boot, dashes next to another comment are decoration.
        if (SEPARATOR.matcher(physical).matches()
            && !lastComment.startsWith(line.substring(0, 1))) {
          settings.endDocument();
        } else {
          settings.resumeDocument();
          lastComment = line;
        }
        continue;
      }
      lastComment = "";
      int start = number;
      var logical = new StringBuilder(line);
      for (; continues(physical) && lines.hasNext(); number++) {
        physical = lines.next();
        logical.append('\n').append(physical);
      }
      if (!line.isEmpty()) {
        assignment(logical.toString(), start);
      }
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
    Matcher list = LIST.matcher(text);
    if (!list.lookingAt()) {
      property(text, line);
      return;
    }
    Matcher element = ELEMENT.matcher(text.substring(list.end()));
    for (int i = 0; element.find() && (i == 0 || !element.group().isEmpty()); i++) {
      property(list.group(1) + "[" + i + "]=" + element.group(1), line);
    }
  }

  private void property(String text, int line) {
    Map<String, String> parsed;
    try {
      parsed = PropertiesText.read("line", text);
    } catch (InvalidArgumentException e) {
      throw settings.error(line, "malformed Unicode escape: write a backslash as \\\\");
    }
    parsed.forEach((key, value) -> settings.add(key, value, line));
  }

  private static boolean continues(String line) {
    return line.replace("\\\\", "").endsWith("\\");
  }
}
