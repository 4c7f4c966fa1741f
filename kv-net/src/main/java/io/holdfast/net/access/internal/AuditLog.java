package io.holdfast.net.access.internal;

import io.holdfast.kv.internal.logging.Log;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.slf4j.event.Level;

/** Writes security-relevant events to the logger {@code io.holdfast.audit}. Thread-safe. */
public final class AuditLog {
  private static final Log log = Log.of("io.holdfast.audit");
  private static final int MAX_LENGTH = 1500;
  private static final int LINES_PER_SECOND = 10;
  private static final int CHANGES_PER_HOUR = 100;
  private static final int MAX_BUCKETS = 1000;

  // Separate limits, so that a flood of one kind cannot hide another.
  private static final Limited DENIALS = new Limited(Level.WARN, "denials");
  private static final Limited PURGES = new Limited(Level.INFO, "purges");
  private static final Limited LOCK_REMOVALS = new Limited(Level.INFO, "removals");
  private static final Limited EXPLAINED_CHANGES = new Limited(Level.INFO, "changes");

  /** By bucket, and low, because a bucket with a history may hold an application's busy data. */
  private static final Map<String, Limited> CHANGES = new ConcurrentHashMap<>();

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
    if (CHANGES.size() >= MAX_BUCKETS && !CHANGES.containsKey(bucket)) {
      CHANGES.clear();
    }
    CHANGES
        .computeIfAbsent(
            bucket, _ -> new Limited(Level.INFO, "changes", CHANGES_PER_HOUR, TimeUnit.HOURS))
        .log(() -> client + " " + description.get());
  }

  /** Limits the rate of one kind of line, so that a client cannot fill the disk. */
  private static final class Limited {
    private final Level level;
    private final String kind;
    private final int maxLines;
    private final TimeUnit per;
    private long window;
    private int linesInWindow;
    private long suppressed;

    Limited(Level level, String kind) {
      this(level, kind, LINES_PER_SECOND, TimeUnit.SECONDS);
    }

    Limited(Level level, String kind, int maxLines, TimeUnit per) {
      this.maxLines = maxLines;
      this.per = per;
      this.level = level;
      this.kind = kind;
    }

    void log(String text) {
      log(() -> text);
    }

    synchronized void log(Supplier<String> text) {
      long now = per.convert(System.nanoTime(), TimeUnit.NANOSECONDS);
      if (now != window) {
        window = now;
        linesInWindow = 0;
      }
      if (linesInWindow == maxLines) {
        suppressed++;
        return;
      }
      linesInWindow++;
      String note =
          suppressed == 0 ? "" : " (" + suppressed + " earlier " + kind + " were not logged)";
      log.at(level, "{}{}", oneLine(text.get()), note);
      suppressed = 0;
    }
  }

  /** Keeps text chosen by a client from forging further log lines. */
  private static String oneLine(String text) {
    return text.substring(0, Math.min(MAX_LENGTH, text.length()))
        .replaceAll("[\\p{Cc}\\p{Cf}\\p{Zl}\\p{Zp}]", "?");
  }
}
