package io.holdfast.config.internal.text;

import io.holdfast.kv.InvalidArgumentException;
import java.io.IOException;
import java.io.StringReader;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.util.Map;
import java.util.Properties;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * Reads and writes the {@code .properties} format. Output has one line per key, in the map's order
 * and without a timestamp, so equal maps produce equal text.
 */
public final class PropertiesText {
  private PropertiesText() {}

  /**
   * Parses properties.
   *
   * @param source the name of the input, for error messages
   * @param text the text to parse
   * @return the values, sorted by key
   * @throws InvalidArgumentException if the text is malformed
   */
  public static SortedMap<String, String> read(String source, String text) {
    var read = new Properties();
    try {
      read.load(new StringReader(text));
    } catch (IllegalArgumentException | IOException e) {
      throw new InvalidArgumentException(source + ": " + e.getMessage(), e);
    }
    var settings = new TreeMap<String, String>();
    read.stringPropertyNames().forEach(key -> settings.put(key, read.getProperty(key)));
    return settings;
  }

  /**
   * Formats properties.
   *
   * @param settings the keys and values
   * @return one newline-terminated line per key
   */
  public static String write(Map<String, String> settings) {
    return settings.entrySet().stream()
        .map(each -> line(each.getKey(), each.getValue()))
        .collect(Collectors.joining());
  }

  /**
   * Formats properties for any reader, by escaping NUL and all characters outside ASCII.
   *
   * @param settings the keys and values
   * @return one newline-terminated line per key
   */
  public static String ascii(Map<String, String> settings) {
    var text = new StringBuilder();
    write(settings)
        .chars()
        .forEach(
            c -> text.append(c > 0 && c < 0x7F ? Character.toString(c) : "\\u%04X".formatted(c)));
    return text.toString();
  }

  /**
   * Formats one property at a time, because {@link Properties} is unordered and adds a timestamp.
   */
  private static String line(String key, String value) {
    var one = new Properties();
    one.setProperty(key, value);
    var written = new StringWriter();
    try {
      one.store(written, null);
    } catch (IOException e) {
      throw new UncheckedIOException("unexpected failure writing to a string", e);
    }
    return written
            .toString()
            .lines()
            .filter(line -> !line.startsWith("#"))
            .findFirst()
            .orElseThrow()
        + "\n";
  }
}
