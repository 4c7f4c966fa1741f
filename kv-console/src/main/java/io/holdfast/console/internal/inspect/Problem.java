package io.holdfast.console.internal.inspect;

import java.time.Instant;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Something that needs an operator's attention. Immutable.
 *
 * @param bucket the bucket, or empty for a problem of the cluster
 * @param name the node, lock, election, job or setting, or empty for the whole store or bucket
 * @param summary what is wrong; it contains users' text, with secrets masked
 * @param remedy what to do, ending in the purpose of {@code command}
 * @param command a shell command that is safe to paste: it repairs the problem and loses only what
 *     {@code remedy} names or, if the right repair is unknown, it shows the facts
 * @param details the console route of the page with the details
 * @param since when it began, or null if the store does not record that
 */
public record Problem(
    Kind kind,
    String bucket,
    String name,
    String summary,
    String remedy,
    String command,
    Map<String, String> details,
    @Nullable Instant since) {
  public Problem {
    details = Map.copyOf(details);
  }

  Problem(
      Kind kind,
      String bucket,
      String name,
      String summary,
      String remedy,
      String command,
      Map<String, String> details) {
    this(kind, bucket, name, summary, remedy, command, details, null);
  }

  Problem withSince(@Nullable Instant time) {
    return new Problem(kind, bucket, name, summary, remedy, command, details, time);
  }

  /** The kinds, most urgent first. Scripts rely on their {@linkplain #id names}. */
  public enum Kind {
    OTHER_CLUSTER(true),
    NO_LEADER(true),
    NODE_DOWN(true),
    NODE_NOT_READY(true),
    NODE_LINK_BROKEN(true),
    NODE_FILES_REFUSED(true),
    CERTIFICATE_EXPIRED(true),
    STORE_FULL(true),
    DEADLOCK(true),
    ELECTION_NO_LEADER(true),
    PARTITION_NO_OWNER(true),
    PARTITION_FAILING(true),
    PARTITION_STUCK(true),
    JOB_NO_PROCESS(true),
    JOB_OVERDUE(true),
    JOB_AHEAD(true),
    JOB_OVER_LIMIT(true),
    JOB_FAILING(true),
    SETTING_REJECTED(true),
    REFRESH_FAILED(true),
    LOCK_FOREIGN(true),
    LOCK_DELAY(false),
    NODE_SLOW_DISK(false),
    NODE_LAGGING(false),
    NODE_CHANGING(false),
    MIXED_RELEASES(false),
    CERTIFICATE_EXPIRING(false),
    USERS_DIFFER(false),
    PREVIOUS_PASSWORD(false),
    STORE_NEARLY_FULL(false),
    LOCK_LONG_WAIT(false),
    LOCK_LONG_HOLD(false),
    PARTITION_WORKER(false),
    PARTITION_STALLED(false),
    JOB_OVERRUNNING(false),
    JOB_MISSED(false),
    JOB_SCHEDULES_DIFFER(false),
    RESTART_NEEDED(false),
    ROLLOUT_HIDES_CHANGE(false),
    ROLLOUT_WITHDRAWN(false);

    private final boolean error;

    Kind(boolean error) {
      this.error = error;
    }

    public String id() {
      return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    public String severity() {
      return error ? "error" : "warning";
    }
  }

  /** Quotes a word for a POSIX shell if necessary. */
  static String quote(String word) {
    return word.matches("[\\w./:-]+") ? word : "'" + word.replace("'", "'\\''") + "'";
  }

  /** Returns a positional argument, preceded by {@code --} if it would look like an option. */
  static String argument(String word) {
    return (word.startsWith("-") ? "-- " : "") + quote(word);
  }
}
