package io.holdfast.cli.settings;

import io.holdfast.config.PropertiesText;
import io.holdfast.kv.InvalidArgumentException;
import java.util.Locale;
import java.util.SortedMap;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/** The file formats for settings. All of them round-trip to the same keys. */
enum SettingsFormat {
  /** Java properties, with one line per key. */
  PROPERTIES {
    @Override
    SortedMap<String, String> read(String source, String text) {
      return PropertiesText.read(source, text);
    }

    @Override
    String write(SortedMap<String, String> settings) {
      return PropertiesText.write(settings);
    }
  },

  /** YAML 1.2, with dotted keys as nested mappings. */
  YAML {
    @Override
    SortedMap<String, String> read(String source, String text) {
      return TreeReader.read(source, text);
    }

    @Override
    String write(SortedMap<String, String> settings) {
      return TreeWriter.yaml(settings);
    }
  },

  /** JSON, which is parsed as YAML. */
  JSON {
    @Override
    SortedMap<String, String> read(String source, String text) {
      return TreeReader.read(source, text);
    }

    @Override
    String write(SortedMap<String, String> settings) {
      return TreeWriter.json(settings);
    }
  };

  /**
   * Parses settings.
   *
   * @param source the name of the input, for error messages
   * @throws InvalidArgumentException if the text is invalid; the message names the source and line
   */
  abstract SortedMap<String, String> read(String source, String text);

  /** Formats settings as newline-terminated text. */
  abstract String write(SortedMap<String, String> settings);

  /** Parses the {@code --format} option. */
  static final class Converter implements ITypeConverter<SettingsFormat> {
    @Override
    public SettingsFormat convert(String name) {
      try {
        return valueOf(name.toUpperCase(Locale.ROOT));
      } catch (IllegalArgumentException e) {
        throw new TypeConversionException(
            "'" + name + "' is not a format: use properties, yaml or json");
      }
    }
  }

  /** Detects the format from a file name's extension. */
  static SettingsFormat of(String file) {
    String name = file.toLowerCase(Locale.ROOT);
    if (name.endsWith(".properties")) {
      return PROPERTIES;
    }
    if (name.endsWith(".yaml") || name.endsWith(".yml")) {
      return YAML;
    }
    if (name.endsWith(".json")) {
      return JSON;
    }
    throw new InvalidArgumentException(
        "cannot detect the format of '" + file + "': use --format properties, yaml or json");
  }
}
