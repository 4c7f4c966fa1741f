package io.holdfast.cli.settings.format;

import com.fasterxml.jackson.jr.ob.JSON;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.math.BigDecimal;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Writes dotted keys as nested mappings that read back unchanged. */
final class TreeWriter {
  private static final Pattern NUMBER = Pattern.compile("-?[0-9]{1,18}(\\.[0-9]{1,6})?");

  private TreeWriter() {}

  static String yaml(SortedMap<String, String> settings) {
    return YamlWriter.write(tree(settings));
  }

  static String json(SortedMap<String, String> settings) {
    try {
      return JSON.std.with(JSON.Feature.PRETTY_PRINT_OUTPUT).asString(tree(settings)) + "\n";
    } catch (IOException e) {
      throw new UncheckedIOException("cannot format the settings as JSON", e);
    }
  }

  private static Map<String, Object> tree(SortedMap<String, String> settings) {
    var root = new TreeMap<String, Object>();
    settings.forEach((key, value) -> put(root, key, typed(value)));
    return root;
  }

  /**
   * Adds a key to its nested mapping. If its prefix has a value too (which sorts first), the key
   * keeps its dot.
   */
  private static void put(Map<String, Object> section, String key, Object value) {
    int dot = key.indexOf('.');
    if (dot < 0 || isValue(section.get(key.substring(0, dot)))) {
      section.put(key, value);
      return;
    }
    @SuppressWarnings("unchecked") // Only this method creates nested mappings.
    var inner =
        (Map<String, Object>)
            section.computeIfAbsent(key.substring(0, dot), name -> new TreeMap<String, Object>());
    put(inner, key.substring(dot + 1), value);
  }

  private static boolean isValue(@Nullable Object there) {
    return there != null && !(there instanceof Map);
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
