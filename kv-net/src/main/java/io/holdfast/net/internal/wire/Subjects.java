package io.holdfast.net.internal.wire;

import io.holdfast.kv.internal.text.Wildcards;

/**
 * Validates and matches NATS subjects. Tokens are separated by dots. In a pattern, {@code *}
 * matches one token and a final {@code >} matches one or more.
 */
public final class Subjects {
  private Subjects() {}

  /**
   * Returns whether a pattern is valid: no empty token, no whitespace, and {@code >} only at the
   * end.
   */
  public static boolean isPattern(String pattern) {
    return check(pattern, true);
  }

  /** Returns whether a subject is valid and has no wildcards. */
  public static boolean isLiteral(String subject) {
    return check(subject, false);
  }

  private static boolean check(String text, boolean wildcards) {
    int tokenStart = 0;
    for (int i = 0; i <= text.length(); i++) {
      char c = i == text.length() ? '.' : text.charAt(i);
      if (c <= ' ' || c == 0x7f) {
        return false;
      }
      if (c != '.') {
        continue;
      }
      if (i == tokenStart) {
        return false;
      }
      if (i == tokenStart + 1) {
        char only = text.charAt(tokenStart);
        boolean wild = only == '*' || only == '>';
        if (wild && (!wildcards || (only == '>' && i < text.length()))) {
          return false;
        }
      }
      tokenStart = i + 1;
    }
    return true;
  }

  /** Returns whether the literal {@code subject} matches {@code pattern}. */
  public static boolean matches(String pattern, String subject) {
    return Wildcards.matches(pattern, subject);
  }

  /** Returns whether any subject matches both patterns. */
  public static boolean overlap(String left, String right) {
    return Wildcards.overlap(left, right);
  }

  /** Returns whether {@code wider} matches every subject that {@code narrower} matches. */
  public static boolean covers(String wider, String narrower) {
    return Wildcards.covers(wider, narrower);
  }
}
