package io.holdfast.cli;

import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Translates the subject in a permission error into the right that grants the whole command. */
final class MissingRight {
  private static final Pattern DENIAL =
      Pattern.compile("does not permit publishing to '([^']+)'(: ask for that permission)?");

  private static final Pattern BUCKET =
      Pattern.compile(
          "(?:^\\$KV\\.|\\.KV_|^\\$HOLDFAST\\.API\\.(?:STATUS|GET|LIST|TXN)\\.)([\\w-]+)");

  private static final Pattern MANAGING_SUBJECT =
      Pattern.compile("\\.STREAM\\.(CREATE|UPDATE|DELETE|MSG\\.DELETE)\\.");
  private static final Pattern WRITING_SUBJECT =
      Pattern.compile("^\\$KV\\.|\\.API\\.(TXN|STREAM\\.PURGE)\\.");

  /** These commands read before they write, so their first denial understates what they need. */
  private static final Pattern WRITING_COMMAND =
      Pattern.compile(
          "holdfast (lock|elect|\\w+ (put|create|update|del|purge|set|import|rollback|stage|promote"
              + "|drop|evict|resign|trigger|pause|resume))");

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
    Matcher bucket = BUCKET.matcher(subject);
    String publish = "permission to publish to '" + subject + "'";
    if (bucket.find()) {
      return "'%s: %s' in its buckets, or %s"
          .formatted(bucket.group(1), level(subject, command), publish);
    } else if (subject.endsWith(".STREAM.LIST") || subject.endsWith(".STREAM.NAMES")) {
      return "'\"*\": manage' in its buckets, or " + publish;
    }
    return subject.endsWith(".CLUSTER.STATUS") ? "'monitor: true', or " + publish : publish;
  }

  private static String level(String subject, String command) {
    if (MANAGING_SUBJECT.matcher(subject).find() || MANAGING_COMMAND.matcher(command).matches()) {
      return "manage";
    }
    return WRITING_SUBJECT.matcher(subject).find() || WRITING_COMMAND.matcher(command).matches()
        ? "write"
        : "read";
  }
}
