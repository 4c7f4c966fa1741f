package io.holdfast.kv.internal;

import io.holdfast.kv.InvalidArgumentException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * A NATS subject mapping from a source pattern to a destination. Immutable.
 *
 * <p>In the destination, {@code {{wildcard(n)}}} and {@code $n} insert the token matched by the
 * n-th {@code *}, counted from 1. A plain {@code *} inserts the next such token. A final {@code >}
 * inserts the remaining tokens and must appear on both sides or neither. Other NATS mapping
 * functions are not supported.
 */
public final class SubjectTransform {
  private static final String ANY_TOKEN = "*";
  private static final String ANY_REST = ">";
  private static final Pattern WILDCARD =
      Pattern.compile("\\{\\{[wW]ildcard\\((\\d{1,3})\\)\\}\\}|\\$(\\d{1,3})");

  private final List<String> pattern;
  private final List<Part> destination;

  /** A destination token: literal text or the zero-based index of a wildcard. */
  private record Part(String text, int wildcard) {
    static final int NONE = -1;
  }

  private SubjectTransform(List<String> pattern, List<Part> destination) {
    this.pattern = pattern;
    this.destination = destination;
  }

  /**
   * Parses a mapping.
   *
   * @throws InvalidArgumentException if either side is malformed or their wildcards do not
   *     correspond
   */
  public static SubjectTransform of(String pattern, String destination) {
    List<String> from = tokens("pattern", pattern);
    List<String> to = tokens("destination", destination);
    if (from.contains(ANY_REST) != to.contains(ANY_REST)) {
      throw refused(pattern, destination, "'>' must end both subjects or neither");
    }
    int wildcards = (int) from.stream().filter(ANY_TOKEN::equals).count();
    var parts = new ArrayList<Part>();
    int inOrder = 0;
    for (String token : to) {
      int wildcard = token.equals(ANY_TOKEN) ? inOrder++ : wildcard(token);
      if (wildcard >= wildcards || wildcard < Part.NONE) {
        throw refused(
            pattern,
            destination,
            "'" + token + "' does not refer to one of the pattern's " + wildcards + " wildcards");
      }
      if (wildcard == Part.NONE && token.startsWith("{{")) {
        throw refused(
            pattern, destination, "'" + token + "' is not supported; use {{wildcard(n)}}");
      }
      parts.add(new Part(token, wildcard));
    }
    return new SubjectTransform(from, List.copyOf(parts));
  }

  /**
   * Returns the zero-based wildcard index in {@code token}, or {@link Part#NONE} for literal text.
   */
  private static int wildcard(String token) {
    Matcher matcher = WILDCARD.matcher(token);
    if (!matcher.matches()) {
      return Part.NONE;
    }
    String number = matcher.group(1) == null ? matcher.group(2) : matcher.group(1);
    int wildcard = Integer.parseInt(number) - 1;
    return wildcard == Part.NONE ? Integer.MIN_VALUE : wildcard;
  }

  private static List<String> tokens(String what, String subject) {
    List<String> tokens = List.of(subject.split("\\.", -1));
    int rest = tokens.indexOf(ANY_REST);
    boolean blank = subject.chars().anyMatch(c -> c <= ' ' || c == 0x7f);
    if (blank || tokens.contains("") || (rest >= 0 && rest < tokens.size() - 1)) {
      throw new InvalidArgumentException(
          what
              + " '"
              + subject
              + "' of a mapping contains whitespace, an empty token or '>' before the last token");
    }
    return tokens;
  }

  private static InvalidArgumentException refused(
      String pattern, String destination, String reason) {
    return new InvalidArgumentException(
        "subjects '" + pattern + "' cannot be mapped to '" + destination + "': " + reason);
  }

  /** Maps a literal subject, or returns null if it does not match the source pattern. */
  public @Nullable String apply(String subject) {
    String[] tokens = subject.split("\\.", -1);
    boolean open = pattern.get(pattern.size() - 1).equals(ANY_REST);
    if (open ? tokens.length < pattern.size() : tokens.length != pattern.size()) {
      return null;
    }
    var caught = new ArrayList<String>();
    for (int i = 0; i < pattern.size(); i++) {
      String expected = pattern.get(i);
      if (expected.equals(ANY_TOKEN)) {
        caught.add(tokens[i]);
      } else if (!expected.equals(ANY_REST) && !expected.equals(tokens[i])) {
        return null;
      }
    }
    var mapped = new StringBuilder(subject.length());
    for (Part part : destination) {
      mapped.append(mapped.isEmpty() ? "" : ".");
      if (part.wildcard() != Part.NONE) {
        mapped.append(caught.get(part.wildcard()));
      } else if (part.text().equals(ANY_REST)) {
        mapped.append(
            String.join(".", Arrays.asList(tokens).subList(pattern.size() - 1, tokens.length)));
      } else {
        mapped.append(part.text());
      }
    }
    return mapped.toString();
  }

  /** Returns a pattern that matches every subject that this mapping can produce. */
  public String range() {
    var range = new ArrayList<String>();
    destination.forEach(part -> range.add(part.wildcard() == Part.NONE ? part.text() : ANY_TOKEN));
    return String.join(".", range);
  }
}
