package io.holdfast.net.access;

import io.holdfast.kv.InvalidArgumentException;
import io.holdfast.net.internal.wire.Subjects;
import java.util.ArrayList;
import java.util.List;

/**
 * Allow and deny lists for subjects. A subject is permitted if it matches an allow pattern and no
 * deny pattern.
 *
 * @param allow the allowed patterns
 * @param deny the denied patterns
 */
public record SubjectRules(List<String> allow, List<String> deny) {
  /** Rules that permit every subject. */
  public static final SubjectRules ALL = new SubjectRules(List.of(">"), List.of());

  /** Rules that permit no subject. */
  public static final SubjectRules NONE = new SubjectRules(List.of(), List.of());

  /**
   * Copies and validates the patterns.
   *
   * @throws InvalidArgumentException if a pattern is malformed
   */
  public SubjectRules {
    allow = List.copyOf(allow);
    deny = List.copyOf(deny);
    allow.forEach(SubjectRules::check);
    deny.forEach(SubjectRules::check);
  }

  private static void check(String pattern) {
    if (!Subjects.isPattern(pattern)) {
      throw new InvalidArgumentException(
          "permission '"
              + pattern
              + "' is not a valid subject: expected tokens separated by dots, with '*' for "
              + "one token or a final '>' for the rest");
    }
  }

  /** Returns a copy with additional allow patterns. */
  SubjectRules and(List<String> more) {
    var all = new ArrayList<>(allow);
    all.addAll(more);
    return new SubjectRules(all, deny);
  }

  boolean isAll() {
    return deny.isEmpty() && allow.contains(">");
  }

  /** Returns whether a literal subject is permitted. */
  boolean permit(String subject) {
    return anyMatches(allow, subject) && !anyMatches(deny, subject);
  }

  private static boolean anyMatches(List<String> patterns, String subject) {
    for (String pattern : patterns) {
      if (Subjects.matches(pattern, subject)) {
        return true;
      }
    }
    return false;
  }

  /**
   * Returns whether an allow rule covers {@code pattern} and no deny rule covers all of it. If it
   * is partly denied ({@link #deniesAnyOf}), the caller must filter individual messages.
   */
  boolean permitPattern(String pattern) {
    for (String allowed : allow) {
      if (Subjects.covers(allowed, pattern)) {
        return deny.stream().noneMatch(denied -> Subjects.covers(denied, pattern));
      }
    }
    return false;
  }

  /** Returns whether any subject that matches {@code pattern} is denied. */
  public boolean deniesAnyOf(String pattern) {
    return deny.stream().anyMatch(denied -> Subjects.overlap(denied, pattern));
  }
}
