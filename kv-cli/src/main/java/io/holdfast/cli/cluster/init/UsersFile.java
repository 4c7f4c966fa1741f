package io.holdfast.cli.cluster.init;

import io.holdfast.kv.InvalidArgumentException;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/**
 * Edits a generated users file as text, which keeps the comments and users that were added by hand.
 *
 * @param file where the text is from, for messages
 */
record UsersFile(Path file, String text) {
  private static final String SEPARATOR = "\\s*[:=]?\\s*";

  static String of(String entries) {
    return "authorization {\n  users [\n" + entries + "  ]\n}\n";
  }

  boolean hasUser(String name) {
    return !find(user(name)).isEmpty();
  }

  boolean grants(String bucket) {
    return !find("(?<![\\w-])"
            + Pattern.quote(bucket)
            + "\"?"
            + SEPARATOR
            + "\"?(read|write|manage)")
        .isEmpty();
  }

  /** Returns the text with another user. */
  String with(String entry) {
    int end = only("\\busers" + SEPARATOR + "\\[[ \\t]*\\R?", "one list 'users [ … ]'").end();
    String head = text.substring(0, end);
    return head + (head.endsWith("\n") ? "" : "\n") + entry + text.substring(end);
  }

  boolean hasPreviousPassword(String name) {
    return passwords(name).group(2) != null;
  }

  /** Returns the text with a new password hash, and the old one as the previous password. */
  String withPassword(String name, String hash) {
    int old = passwords(name).start(1);
    return text.substring(0, old) + '"' + hash + "\", previous_password: " + text.substring(old);
  }

  String withoutPreviousPassword(String name) {
    MatchResult found = passwords(name);
    return text.substring(0, found.end(1)) + text.substring(found.end());
  }

  private MatchResult passwords(String name) {
    String value = SEPARATOR + "%s\"[^\"\\n]*\"%s";
    return only(
        user(name)
            + "[,\\s]+password"
            + value.formatted("(", ")")
            + "([,\\s]+previous_password"
            + value.formatted("", "")
            + ")?",
        "one entry that begins { user: \"%s\", password: \"…\"".formatted(name));
  }

  private static String user(String name) {
    return "\\buser(?:name)?"
        + SEPARATOR
        + "(?<=[\\s:=])\"?"
        + Pattern.quote(name)
        + "\"?(?=[,;}\\s])";
  }

  private MatchResult only(String pattern, String expected) {
    List<MatchResult> found = find(pattern);
    if (found.size() != 1) {
      throw new InvalidArgumentException(
          "cannot change %s, which does not have %s: edit it by hand".formatted(file, expected));
    }
    return found.get(0);
  }

  private List<MatchResult> find(String pattern) {
    return Pattern.compile(pattern)
        .matcher(text)
        .results()
        .filter(found -> !isInComment(found.start()))
        .toList();
  }

  private boolean isInComment(int at) {
    String before = text.substring(text.lastIndexOf('\n', at) + 1, at).replaceAll("\"[^\"]*\"", "");
    return before.contains("#") || before.contains("//");
  }

  /** Hides the text, which may have passwords. */
  @Override
  public String toString() {
    return file.toString();
  }
}
