package io.holdfast.net.access;

import io.holdfast.net.internal.wire.Subjects;
import java.util.ArrayList;
import java.util.List;

/** The subjects on which a restricted user would overhear other clients (guarantee G40). */
final class PrivateSubjects {
  private static final String INBOX = "_INBOX.";
  private static final String INBOXES = INBOX + ">";
  private static final List<String> REQUESTS =
      List.of("$KV.>", "$HOLDFAST.>", "$JS.API.>", "$JS.*.API.>", "$JS.ACK.>", "$JS.FC.>");

  private PrivateSubjects() {}

  /**
   * Returns the subjects that a subscription matches, but must not receive. An allow rule opens
   * requests only if it names them, as {@code $KV.audit.>} does and {@code >} does not. No rule
   * opens all inboxes.
   */
  static List<String> hiddenFrom(String pattern, List<String> allowed) {
    var hidden = new ArrayList<String>();
    if (Subjects.overlap(INBOXES, pattern) && !namesOneInbox(pattern)) {
      hidden.add(INBOXES);
    }
    for (String requests : REQUESTS) {
      if (Subjects.overlap(requests, pattern)
          && allowed.stream()
              .noneMatch(
                  rule -> Subjects.covers(requests, rule) && Subjects.covers(rule, pattern))) {
        hidden.add(requests);
      }
    }
    return hidden;
  }

  /** Returns whether a pattern is {@code _INBOX.<id>…} with a literal id. */
  static boolean namesOneInbox(String pattern) {
    if (!pattern.startsWith(INBOX)) {
      return false;
    }
    int end = pattern.indexOf('.', INBOX.length());
    return Subjects.isLiteral(pattern.substring(INBOX.length(), end < 0 ? pattern.length() : end));
  }
}
