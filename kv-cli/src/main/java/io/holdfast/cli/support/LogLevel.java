package io.holdfast.cli.support;

import io.holdfast.kv.InvalidArgumentException;
import java.util.Locale;
import java.util.Set;

/** Configures the log level of this process. */
public final class LogLevel {
  private static final String PROPERTY = "org.slf4j.simpleLogger.defaultLogLevel";
  private static final Set<String> LEVELS = Set.of("debug", "info", "warn", "error");

  private LogLevel() {}

  /**
   * Sets the level to {@code HOLDFAST_LOG}, or to {@code fallback} if that is unset. Must be called
   * before any logger is created. Commands that do not call it log only problems.
   *
   * @throws InvalidArgumentException if {@code HOLDFAST_LOG} is not a valid level
   */
  public static void set(String fallback) {
    String asked = System.getenv().getOrDefault("HOLDFAST_LOG", "");
    String level = asked.isEmpty() ? fallback : asked.toLowerCase(Locale.ROOT);
    if (!LEVELS.contains(level)) {
      throw new InvalidArgumentException(
          "HOLDFAST_LOG is '" + asked + "', expected debug, info, warn or error");
    }
    System.setProperty(PROPERTY, System.getProperty(PROPERTY, level));
  }
}
