package io.holdfast.cli;

import io.holdfast.net.remote.internal.request.RequiredRight;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Translates the subject in a permission error into the right that grants the whole command. */
final class MissingRight {
  private static final Pattern DENIAL =
      Pattern.compile("does not permit publishing to '([^']+)'(: ask for .*?that permission)?");

  /** These commands read before they write, so their first denial understates what they need. */
  private static final Pattern WRITING_COMMAND =
      Pattern.compile(
          "holdfast (lock|elect|\\w+ (put|create|update|del|purge|set|import|rollback|stage|promote"
              + "|compact|drop|evict|resign|trigger|pause|resume))");

  private static final Pattern MANAGING_COMMAND = Pattern.compile("holdfast kv (add|edit|rm)");

  private MissingRight() {}

  /** Returns {@code message} with the right, or unchanged if it names no denied subject. */
  static String explain(String message, String command) {
    Matcher denial = DENIAL.matcher(message);
    if (!denial.find()) {
      return message;
    }
    return message.substring(0, denial.start())
        + "denied the request: this user needs "
        + right(denial.group(1), command)
        + message.substring(denial.end());
  }

  private static String right(String subject, String command) {
    RequiredRight needed = RequiredRight.forSubject(subject).orElse(null);
    String publish = "permission to publish to '" + subject + "'";
    if (needed != null) {
      return "'%s: %s' in its buckets, or %s"
          .formatted(needed.bucket(), level(needed.level(), command), publish);
    } else if (subject.endsWith(".STREAM.LIST") || subject.endsWith(".STREAM.NAMES")) {
      return "'\"*\": manage' in its buckets, or " + publish;
    }
    return subject.endsWith(".CLUSTER.STATUS") ? "'monitor: true', or " + publish : publish;
  }

  private static String level(String ofRequest, String command) {
    if (ofRequest.equals("manage") || MANAGING_COMMAND.matcher(command).matches()) {
      return "manage";
    }
    return WRITING_COMMAND.matcher(command).matches() ? "write" : ofRequest;
  }
}
