package io.holdfast.config.internal.binding;

import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Lists the spellings of a key: {@code maxRetries}, {@code max-retries} and {@code max_retries}.
 */
final class KeySpellings {
  /** Beyond this many combinations, the remaining leading segments must match exactly. */
  private static final int LIMIT = 100;

  private static final Pattern HUMP = Pattern.compile("(?<=[a-z0-9])[A-Z]+");
  private static final Pattern DASH = Pattern.compile("(?<=.)-([a-z])");

  private KeySpellings() {}

  /** Returns the key itself, followed by its other spellings. Each segment varies on its own. */
  static List<String> of(String key) {
    int dot = key.indexOf('.');
    if (dot < 0) {
      return ofSegment(key);
    }
    String head = key.substring(0, dot);
    List<String> tails = of(key.substring(dot + 1));
    List<String> heads = tails.size() < LIMIT ? ofSegment(head) : List.of(head);
    return heads.stream().flatMap(first -> tails.stream().map(tail -> first + "." + tail)).toList();
  }

  private static List<String> ofSegment(String segment) {
    String kebab =
        HUMP.matcher(segment)
            .replaceAll(hump -> "-" + hump.group().toLowerCase(Locale.ROOT))
            .replace('_', '-');
    String camel = DASH.matcher(kebab).replaceAll(dash -> dash.group(1).toUpperCase(Locale.ROOT));
    return Stream.of(segment, kebab, kebab.replace('-', '_'), camel).distinct().toList();
  }
}
