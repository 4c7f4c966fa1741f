package io.holdfast.cli.settings.format;

import java.math.BigDecimal;
import java.util.Map;
import java.util.regex.Pattern;

/** Writes nested mappings that mean the same in YAML 1.2 and in YAML 1.1, which Spring reads. */
final class YamlWriter {
  private static final Pattern PLAIN =
      Pattern.compile("(?!.*: )[\\p{L}\\p{N}/$][\\p{L}\\p{N}_./@+=,:;?&%$*(){} -]*+(?<![ :])");

  /** Covers the booleans, nulls, numbers and dates of both versions. */
  private static final Pattern TYPED =
      Pattern.compile(
          "(?i)y|n|yes|no|on|off|true|false|null|\\d[\\d_.:e+-]*|0[xob].*|\\d{4}-\\d.*");

  private YamlWriter() {}

  static String write(Map<String, Object> tree) {
    var text = new StringBuilder();
    write(tree, "", text);
    return text.toString();
  }

  private static void write(Map<?, ?> mapping, String indent, StringBuilder text) {
    mapping.forEach((key, value) -> {
      text.append(indent).append(scalar(key)).append(':');
      if (value instanceof Map<?, ?> inner) {
        write(inner, indent + "  ", text.append('\n'));
      } else {
        text.append(' ').append(scalar(value)).append('\n');
      }
    });
  }

  private static String scalar(Object value) {
    String text = value.toString();
    boolean plain;
    if (value instanceof BigDecimal decimal) {
      // Spring reads a double, and so turns 1.10 into 1.1.
      plain = Double.toString(decimal.doubleValue()).equals(text);
    } else {
      plain =
          !(value instanceof String)
              || (PLAIN.matcher(text).matches()
                  && !TYPED.matcher(text).matches()
                  && text.chars().noneMatch(c -> Character.isSurrogate((char) c)));
    }
    return plain ? text : quoted(text);
  }

  private static String quoted(String text) {
    var quoted = new StringBuilder("\"");
    text.codePoints().forEach(c -> quoted.append(escaped(c)));
    return quoted.append('"').toString();
  }

  private static String escaped(int c) {
    if (c == '"' || c == '\\') {
      return "\\" + Character.toString(c);
    } else if (c == '\n') {
      return "\\n";
    } else if (c > 0xFFFF) {
      return "\\U%08X".formatted(c);
    }
    boolean special = Character.isISOControl(c) || c == 0x2028 || c == 0x2029 || c >= 0xFEFF;
    return special ? "\\u%04X".formatted(c) : Character.toString(c);
  }
}
