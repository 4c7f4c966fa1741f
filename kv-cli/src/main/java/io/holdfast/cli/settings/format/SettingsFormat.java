package io.holdfast.cli.settings.format;

import io.holdfast.config.internal.text.PropertiesText;
import io.holdfast.kv.InvalidArgumentException;
import java.util.Locale;
import java.util.Map;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/** The file formats for settings. All of them round-trip to the same keys. */
public enum SettingsFormat {
  /** Java properties, with one line per key. */
  PROPERTIES {
    @Override
    void parse(String text, SettingsCollector into) {
      new PropertiesReader(into).read(text);
    }

    @Override
    public String write(Map<String, String> settings) {
      // Spring reads properties as Latin-1, so only ASCII is safe.
      return PropertiesText.ascii(settings);
    }
  },

  /** YAML, with dotted keys as nested mappings. */
  YAML {
    @Override
    void parse(String text, SettingsCollector into) {
      new YamlReader(into).read(text);
    }

    @Override
    public String write(Map<String, String> settings) {
      return TreeWriter.yaml(settings);
    }
  },

  /** JSON, with dotted keys as nested objects. */
  JSON {
    @Override
    void parse(String text, SettingsCollector into) {
      new JsonReader(into).read(text);
    }

    @Override
    public String write(Map<String, String> settings) {
      return TreeWriter.json(settings);
    }
  },
  /** Environment variables, as in a {@code .env} file. */
  ENV {
    @Override
    void parse(String text, SettingsCollector into) {
      EnvFile.read(text, into);
    }

    @Override
    public String write(Map<String, String> settings) {
      return EnvFile.write(settings);
    }
  };

  /** Parses settings. An error names the source and the line. */
  abstract void parse(String text, SettingsCollector into);

  /** Formats settings as newline-terminated text. */
  public abstract String write(Map<String, String> settings);

  /** Parses the {@code --format} option. */
  public static final class Converter implements ITypeConverter<SettingsFormat> {
    @Override
    public SettingsFormat convert(String name) {
      try {
        return valueOf(name.toUpperCase(Locale.ROOT));
      } catch (IllegalArgumentException e) {
        throw new TypeConversionException(
            "'" + name + "' is not a format: use properties, yaml, json or env");
      }
    }
  }

  /** Detects the format from a file name's extension. */
  public static SettingsFormat of(String file) {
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
    if (name.matches(".*\\.env(\\.[\\w.-]+)?")) {
      return ENV;
    }
    throw new InvalidArgumentException(
        "cannot detect the format of '" + file + "': use --format properties, yaml, json or env");
  }
}
