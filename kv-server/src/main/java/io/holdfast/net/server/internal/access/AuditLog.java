package io.holdfast.net.server.internal.access;

import io.holdfast.kv.internal.logging.Log;
import io.holdfast.kv.internal.logging.LogLimit;
import java.time.Duration;
import java.util.function.Supplier;
import org.slf4j.event.Level;

/** Writes security-relevant events to the logger {@code io.holdfast.audit}. Thread-safe. */
public final class AuditLog {
  private static final Log log = Log.of("io.holdfast.audit");
  private static final int MAX_LENGTH = 1500;
  private static final int LINES_PER_SECOND = 10;
  private static final int CHANGES_PER_HOUR = 100;

  // Separate limits, so that a flood of one kind cannot hide another.
  private static final Limited DENIALS = new Limited(Level.WARN, "denials");
  private static final Limited PURGES = new Limited(Level.INFO, "purges");
  private static final Limited LOCK_REMOVALS = new Limited(Level.INFO, "removals");
  private static final Limited EXPLAINED_CHANGES = new Limited(Level.INFO, "changes");

  /** By bucket, and low, because a bucket with a history may hold an application's busy data. */
  private static final LogLimit.PerKey CHANGES =
      new LogLimit.PerKey(
          () -> new LogLimit(CHANGES_PER_HOUR, Duration.ofHours(1), System::nanoTime));

  private AuditLog() {}

  /** Logs an administrative action of {@code client}. */
  public static void action(String client, String description) {
    log.info("{}", oneLine(client + " " + description));
  }

  /** Logs a refused request. */
  public static void denied(String client, String description) {
    DENIALS.log(client + " was denied: " + description);
  }

  /** Logs a request that removes a key's history. */
  public static void purge(String client, String description) {
    PURGES.log(client + " " + description);
  }

  /** Logs a request that removes a key from a bucket of locks. */
  public static void lockRemoval(String client, String description) {
    LOCK_REMOVALS.log(client + " " + description);
  }

  /** Logs a change that has a message. */
  static void explainedChange(String client, String description) {
    EXPLAINED_CHANGES.log(client + " " + description);
  }

  /** Logs a change without a message. */
  static void change(String client, String bucket, Supplier<String> description) {
    new Limited(Level.INFO, "changes", CHANGES.of(bucket))
        .log(() -> client + " " + description.get());
  }

  /** One kind of line, whose limit keeps a client from filling the disk. */
  private record Limited(Level level, String kind, LogLimit limit) {
    Limited(Level level, String kind) {
      this(level, kind, new LogLimit(LINES_PER_SECOND, Duration.ofSeconds(1), System::nanoTime));
    }

    void log(String text) {
      log(() -> text);
    }

    void log(Supplier<String> text) {
      if (limit.tryAcquire()) {
        long suppressed = limit.drainSuppressed();
        String note =
            suppressed == 0 ? "" : " (" + suppressed + " earlier " + kind + " were not logged)";
        log.at(level, "{}{}", oneLine(text.get()), note);
      }
    }
  }

  /** Keeps text chosen by a client from forging further log lines. */
  private static String oneLine(String text) {
    return text.substring(0, Math.min(MAX_LENGTH, text.length()))
        .replaceAll("[\\p{Cc}\\p{Cf}\\p{Zl}\\p{Zp}]", "?");
  }
}
