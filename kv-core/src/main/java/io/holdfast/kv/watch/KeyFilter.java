package io.holdfast.kv.watch;

import io.holdfast.kv.internal.Wildcards;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Key filters prepared for repeated matching. {@code *} matches one token and a final {@code >}
 * matches one or more. Immutable.
 */
public final class KeyFilter {
  private static final KeyFilter EVERY_KEY = new KeyFilter(List.of(">"));

  private final List<String> patterns;
  private final List<String> literalPrefixes;
  private final boolean everyKey;

  private KeyFilter(List<String> patterns) {
    this.patterns = patterns;
    var prefixes = new ArrayList<String>();
    for (String pattern : patterns) {
      prefixes.add(literalPrefix(pattern));
    }
    this.literalPrefixes = List.copyOf(prefixes);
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
    if (everyKey) {
      return true;
    }
    for (int i = 0; i < patterns.size(); i++) {
      if (key.startsWith(literalPrefixes.get(i)) && Wildcards.matches(patterns.get(i), key)) {
        return true;
      }
    }
    return false;
  }

  /** Returns the matching keys, or null if any pattern has a wildcard. */
  @Nullable List<String> literals() {
    for (String pattern : patterns) {
      if (!isLiteral(pattern)) {
        return null;
      }
    }
    return patterns;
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
