package io.holdfast.net.access.internal;

import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Writes security-relevant events to the logger {@code io.holdfast.audit}. Thread-safe. */
public final class AuditLog {
  private static final Logger log = LoggerFactory.getLogger("io.holdfast.audit");
  private static final int MAX_LENGTH = 600;
  private static final int DENIALS_PER_SECOND = 10;

  private static long windowSecond;
  private static int denialsInWindow;
  private static long suppressed;

  private AuditLog() {}

  /** Logs an administrative action of {@code client}. */
  public static void action(String client, String description) {
    log.info("{}", oneLine(client + " " + description));
  }

  /** Logs a refused request. The rate is limited so that one client cannot fill the disk. */
  public static synchronized void denied(String client, String description) {
    long second = TimeUnit.NANOSECONDS.toSeconds(System.nanoTime());
    if (second != windowSecond) {
      windowSecond = second;
      denialsInWindow = 0;
    }
    if (++denialsInWindow > DENIALS_PER_SECOND) {
      suppressed++;
      return;
    }
    log.warn(
        "{}{}",
        oneLine(client + " was denied: " + description),
        suppressed == 0 ? "" : " (" + suppressed + " earlier denials were not logged)");
    suppressed = 0;
  }

  /** Keeps text chosen by a client from forging further log lines. */
  private static String oneLine(String text) {
    return text.substring(0, Math.min(MAX_LENGTH, text.length()))
        .replaceAll("[\\p{Cc}\\p{Zl}\\p{Zp}]", "?");
  }
}
