package io.holdfast.cli.settings.format;

import com.fasterxml.jackson.jr.ob.JSON;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.math.BigDecimal;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.regex.Pattern;

/** Writes dotted keys as nested mappings that read back unchanged and in order. */
final class TreeWriter {
  private static final Pattern NUMBER = Pattern.compile("-?[0-9]{1,18}(\\.[0-9]{1,6})?");

  private TreeWriter() {}

  static String yaml(Map<String, String> settings) {
    return YamlWriter.write(tree(settings));
  }

  static String json(Map<String, String> settings) {
    try {
      return JSON.std.with(JSON.Feature.PRETTY_PRINT_OUTPUT).asString(tree(settings)) + "\n";
    } catch (IOException e) {
      throw new UncheckedIOException("cannot format the settings as JSON", e);
    }
  }

  private static Map<String, Object> tree(Map<String, String> settings) {
    var root = new LinkedHashMap<String, Object>();
    var last = new HashMap<String, String>();
    settings.forEach((key, value) -> {
      Map<String, Object> section = root;
      int start = 0;
      for (int dot = key.indexOf('.'); dot >= 0; dot = key.indexOf('.', start)) {
        String name = key.substring(start, dot);
        String parent = key.substring(0, start);
        // A key keeps its dots if its section is also a value, or nesting would move it.
        if (settings.containsKey(key.substring(0, dot))
            || (section.containsKey(name) && !name.equals(last.get(parent)))) {
          break;
        }
        last.put(parent, name);
        section = nested(section, name);
        start = dot + 1;
      }
      last.put(key.substring(0, start), key.substring(start));
      section.put(key.substring(start), typed(value));
    });
    return root;
  }

  @SuppressWarnings("unchecked") // Only this method creates nested mappings.
  private static Map<String, Object> nested(Map<String, Object> section, String name) {
    return (Map<String, Object>)
        section.computeIfAbsent(name, first -> new LinkedHashMap<String, Object>());
  }

  /** Converts to a number or boolean if that preserves the exact text. */
  private static Object typed(String value) {
    if (value.equals("true") || value.equals("false")) {
      return Boolean.valueOf(value);
    }
    if (NUMBER.matcher(value).matches()) {
      Object number = value.contains(".") ? new BigDecimal(value) : Long.valueOf(value);
      if (number.toString().equals(value)) {
        return number;
      }
    }
    return value;
  }
}
