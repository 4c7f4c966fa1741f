package io.holdfast.config.internal.naming;

import java.util.Locale;
import java.util.Optional;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Relates the ways to write a setting's name, such as {@code hosts[0]} and {@code hosts.0}. */
public final class SettingNames {
  /** The brackets that can be dropped without changing the map key that Spring binds. */
  private static final Pattern BRACKETS = Pattern.compile("(^|\\.?)\\[([\\w-]+|[\\w.-]+(?=]$))]");

  private static final Pattern PART = Pattern.compile("\\.?(\\[[^]]*])|[^\\[]+?(?=\\.?\\[|$)");
  private static final Pattern INDEX = Pattern.compile("\\.\\d+(?=[.\\[]|$)");
  private static final Pattern ELEMENT = Pattern.compile("(.*[^.])\\[(\\d{1,9})]");

  private SettingNames() {}

  /** Returns the key under which an import stores a name: {@code a[0].b} becomes {@code a.0.b}. */
  public static String dotted(String name) {
    return name.indexOf('[') < 0
        ? name
        : BRACKETS.matcher(name).replaceAll(part -> part.start() == 0 ? "$2" : ".$2");
  }

  /** Returns the form in which Spring compares names, so that maxSize equals max-size. */
  public static String relaxed(String key) {
    return key.replace("-", "").replace("_", "").toLowerCase(Locale.ROOT);
  }

  /** Returns one form for all spellings of a name. What must stay in brackets is left as it is. */
  public static String canonical(String name) {
    String key = dotted(name);
    return key.indexOf('[') < 0
        ? relaxed(key)
        : PART.matcher(key)
            .replaceAll(part ->
                Matcher.quoteReplacement(
                    part.group(1) == null ? relaxed(part.group()) : part.group(1)));
  }

  /** Returns the names of the lists that a dotted key may be a part of, outermost first. */
  public static Stream<String> listsOf(String key) {
    return INDEX.matcher(key).results().map(match -> key.substring(0, match.start()));
  }

  /** Like {@link #listsOf}, but in canonical form, in which a list's name loses final brackets. */
  public static Stream<String> canonicalListsOf(String key) {
    return listsOf(canonical(key)).map(SettingNames::canonical);
  }

  /** Returns the name of the setting that a key belongs to. A whole list is one setting. */
  public static String settingOf(String key) {
    return canonicalListsOf(key).findFirst().orElseGet(() -> canonical(key));
  }

  /** Returns the dotted key of the list whose element a name such as {@code hosts[0]} denotes. */
  public static Optional<String> listOfElement(String name) {
    Matcher element = ELEMENT.matcher(name);
    return element.matches() ? Optional.of(dotted(element.group(1))) : Optional.empty();
  }

  /**
   * Reads a name such as {@code hosts[0]} from a list that is stored as one comma-separated value.
   *
   * @param values returns the value of a dotted key
   */
  public static Optional<String> element(String name, Function<String, Optional<String>> values) {
    Matcher element = ELEMENT.matcher(name);
    if (!element.matches()) {
      return Optional.empty();
    }
    return values
        .apply(dotted(element.group(1)))
        .filter(list -> !list.isBlank())
        .flatMap(list ->
            Stream.of(list.split(",", -1)).skip(Integer.parseInt(element.group(2))).findFirst())
        .map(String::strip);
  }
}
