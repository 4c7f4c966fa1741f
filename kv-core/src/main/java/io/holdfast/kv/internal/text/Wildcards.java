package io.holdfast.kv.internal.text;

/**
 * Matches dot-separated keys and subjects without allocating. In a pattern, {@code *} matches one
 * token and a final {@code >} matches one or more.
 */
public final class Wildcards {
  private enum Relation {
    MATCHES,
    COVERS,
    OVERLAPS
  }

  private Wildcards() {}

  /** Returns whether {@code pattern} matches {@code literal}, in which wildcards are plain text. */
  public static boolean matches(String pattern, String literal) {
    return compare(pattern, literal, Relation.MATCHES);
  }

  /** Returns whether {@code wider} matches everything that {@code narrower} matches. */
  public static boolean covers(String wider, String narrower) {
    return compare(wider, narrower, Relation.COVERS);
  }

  /** Returns whether any literal matches both patterns. */
  public static boolean overlap(String left, String right) {
    return compare(left, right, Relation.OVERLAPS);
  }

  /** Returns the text before the first wildcard, or the whole pattern if it has none. */
  public static String literalPrefix(String pattern) {
    for (int start = 0; start < pattern.length(); ) {
      int end = tokenEnd(pattern, start);
      if (isToken(pattern, start, end, '*') || isToken(pattern, start, end, '>')) {
        return pattern.substring(0, start);
      }
      start = end + 1;
    }
    return pattern;
  }

  private static boolean compare(String left, String right, Relation relation) {
    int l = 0;
    int r = 0;
    while (true) {
      int leftEnd = tokenEnd(left, l);
      int rightEnd = tokenEnd(right, r);
      boolean leftDone = leftEnd == left.length();
      boolean rightDone = rightEnd == right.length();
      // A misplaced '>' must not select keys, but permission checks treat it as a wildcard.
      if (isToken(left, l, leftEnd, '>') && (leftDone || relation != Relation.MATCHES)) {
        return true;
      }
      if (relation != Relation.MATCHES && isToken(right, r, rightEnd, '>')) {
        return relation == Relation.OVERLAPS;
      }
      boolean tokenMatches =
          isToken(left, l, leftEnd, '*')
              || (relation == Relation.OVERLAPS && isToken(right, r, rightEnd, '*'))
              || (leftEnd - l == rightEnd - r && left.regionMatches(l, right, r, leftEnd - l));
      if (!tokenMatches || leftDone || rightDone) {
        return tokenMatches && leftDone && rightDone;
      }
      l = leftEnd + 1;
      r = rightEnd + 1;
    }
  }

  private static int tokenEnd(String text, int from) {
    int dot = text.indexOf('.', from);
    return dot < 0 ? text.length() : dot;
  }

  private static boolean isToken(String text, int from, int to, char token) {
    return to == from + 1 && text.charAt(from) == token;
  }
}
