package io.holdfast.spring.internal.config;

import java.util.Locale;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.boot.logging.LogLevel;
import org.springframework.boot.logging.LoggerGroup;
import org.springframework.boot.logging.LoggerGroups;
import org.springframework.boot.logging.LoggingSystem;
import org.springframework.context.ApplicationContext;

/** Applies changes of {@code logging.level.*}, which Spring Boot reads only at start-up. */
final class LogLevels {
  private static final Logger log = LoggerFactory.getLogger(LogLevels.class);
  private static final String PREFIX = "logging.level.";

  private LogLevels() {}

  /** Does nothing for any other key. */
  static void apply(String key, ApplicationContext context) {
    LoggingSystem system = context.getBeanProvider(LoggingSystem.class).getIfUnique();
    if (system == null || !key.startsWith(PREFIX)) {
      return;
    }
    String name = key.substring(PREFIX.length());
    LoggerGroups groups = context.getBeanProvider(LoggerGroups.class).getIfUnique();
    LoggerGroup group = groups == null ? null : groups.get(name);
    try {
      LogLevel level = parse(context.getEnvironment().getProperty(key));
      if (group != null && group.hasMembers()) {
        group.configureLogLevel(level, system::setLogLevel);
      } else if (name.equalsIgnoreCase(LoggingSystem.ROOT_LOGGER_NAME)) {
        system.setLogLevel(null, level == null ? LogLevel.INFO : level);
      } else {
        system.setLogLevel(name, level);
      }
    } catch (IllegalArgumentException e) {
      log.warn(
          "Cannot apply '{}'; set it to trace, debug, info, warn, error or off: {}",
          key,
          e.getMessage());
    }
  }

  /** YAML turns {@code off} into {@code false}. */
  private static @Nullable LogLevel parse(@Nullable String text) {
    if (text == null || text.isBlank()) {
      return null;
    }
    String name = text.strip().toUpperCase(Locale.ROOT);
    return name.equals("FALSE") ? LogLevel.OFF : LogLevel.valueOf(name);
  }
}
