package io.holdfast.net.access.internal;

import io.holdfast.kv.internal.logging.Log;
import java.util.concurrent.TimeUnit;
import org.slf4j.event.Level;

/** Writes security-relevant events to the logger {@code io.holdfast.audit}. Thread-safe. */
public final class AuditLog {
  private static final Log log = Log.of("io.holdfast.audit");
  private static final int MAX_LENGTH = 600;
  private static final int LINES_PER_SECOND = 10;

  // Separate limits, so that a flood of one kind cannot hide another.
  private static final Limited DENIALS = new Limited(Level.WARN, "denials");
  private static final Limited PURGES = new Limited(Level.INFO, "purges");
  private static final Limited LOCK_REMOVALS = new Limited(Level.INFO, "removals");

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

  /** Limits the rate of one kind of line, so that a client cannot fill the disk. */
  private static final class Limited {
    private final Level level;
    private final String kind;
    private long windowSecond;
    private int linesInWindow;
    private long suppressed;

    Limited(Level level, String kind) {
      this.level = level;
      this.kind = kind;
    }

    synchronized void log(String text) {
      long second = TimeUnit.NANOSECONDS.toSeconds(System.nanoTime());
      if (second != windowSecond) {
        windowSecond = second;
        linesInWindow = 0;
      }
      if (++linesInWindow > LINES_PER_SECOND) {
        suppressed++;
        return;
      }
      String note =
          suppressed == 0 ? "" : " (" + suppressed + " earlier " + kind + " were not logged)";
      log.at(level, "{}{}", oneLine(text), note);
      suppressed = 0;
    }
  }

  /** Keeps text chosen by a client from forging further log lines. */
  private static String oneLine(String text) {
    return text.substring(0, Math.min(MAX_LENGTH, text.length()))
        .replaceAll("[\\p{Cc}\\p{Zl}\\p{Zp}]", "?");
  }
}
