package io.holdfast.kv.watch;

import io.holdfast.kv.internal.text.Wildcards;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Key filters prepared for repeated matching. {@code *} matches one token and a final {@code >}
 * matches one or more. Immutable.
 */
public final class KeyFilter {
  private static final KeyFilter EVERY_KEY = new KeyFilter(List.of(">"));

  private final List<String> patterns;
  private final Set<String> keys;
  private final List<String> wildcards;
  private final List<String> literalPrefixes;
  private final boolean everyKey;

  private KeyFilter(List<String> patterns) {
    this.patterns = patterns;
    this.keys = new HashSet<>();
    this.wildcards = new ArrayList<>();
    this.literalPrefixes = new ArrayList<>();
    for (String pattern : patterns) {
      String prefix = literalPrefix(pattern);
      if (prefix.length() == pattern.length()) {
        keys.add(pattern);
      } else {
        wildcards.add(pattern);
        literalPrefixes.add(prefix);
      }
    }
    this.everyKey = patterns.contains(">");
  }

  /**
   * Creates a filter that matches any of {@code filters}, which must have passed {@link
   * io.holdfast.kv.Names#checkFilter}.
   */
  public static KeyFilter of(List<String> filters) {
    return filters.size() == 1 && filters.get(0).equals(">")
        ? EVERY_KEY
        : new KeyFilter(List.copyOf(filters));
  }

  /** Creates a filter from one valid pattern. */
  public static KeyFilter of(String filter) {
    return of(List.of(filter));
  }

  /** Returns the patterns of this filter. */
  public List<String> patterns() {
    return patterns;
  }

  /** Returns whether this filter matches every key. */
  public boolean matchesEveryKey() {
    return everyKey;
  }

  /** Returns whether {@code key} matches any pattern. */
  public boolean matches(String key) {
    if (everyKey || keys.contains(key)) {
      return true;
    }
    for (int i = 0; i < wildcards.size(); i++) {
      if (key.startsWith(literalPrefixes.get(i)) && Wildcards.matches(wildcards.get(i), key)) {
        return true;
      }
    }
    return false;
  }

  /** Returns the patterns without a wildcard. */
  public Set<String> keys() {
    return Collections.unmodifiableSet(keys);
  }

  /** Returns the literal prefix of each pattern with a wildcard. */
  public List<String> prefixes() {
    return Collections.unmodifiableList(literalPrefixes);
  }

  /** Returns the most comparisons that {@link #matches} makes for one key. */
  public int cost() {
    return everyKey ? 1 : Math.max(1, wildcards.size());
  }

  /** Returns whether {@code pattern} has no wildcard. */
  public static boolean isLiteral(String pattern) {
    return literalPrefix(pattern).length() == pattern.length();
  }

  /** Returns the text before the first wildcard, which is a prefix of every matching key. */
  public static String literalPrefix(String pattern) {
    return Wildcards.literalPrefix(pattern);
  }
}
