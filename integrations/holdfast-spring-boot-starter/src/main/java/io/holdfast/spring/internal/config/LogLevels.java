package io.holdfast.spring.internal.config;

import static org.springframework.boot.logging.LoggingSystem.ROOT_LOGGER_NAME;

import io.holdfast.kv.internal.logging.Log;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.bind.BindException;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.logging.LogLevel;
import org.springframework.boot.logging.LoggerConfiguration.ConfigurationScope;
import org.springframework.boot.logging.LoggerGroup;
import org.springframework.boot.logging.LoggerGroups;
import org.springframework.boot.logging.LoggingSystem;
import org.springframework.context.ApplicationContext;

/**
 * Applies changes of {@code logging.level.*}, which Spring Boot reads only at start-up. Used by one
 * thread at a time.
 */
final class LogLevels {
  private static final Log log = Log.of(LogLevels.class);
  private static final String PREFIX = "logging.level.";
  private static final String EXTENSIONS = ".xml .properties .yaml .yml .json";
  private static final String SOURCES =
      "logging.config logback.configurationFile log4j2.configurationFile log4j.configurationFile debug trace";

  private final ApplicationContext context;

  /** The level of each changed logger without any property; empty if it inherits one. */
  private final Map<String, Optional<LogLevel>> original = new HashMap<>();

  /** The loggers whose original level a property replaced before it could be read. */
  private final Set<String> overwritten = new HashSet<>();

  /** The loggers that have their original level again, which the application may now change. */
  private final Set<String> restored = new HashSet<>();

  LogLevels(ApplicationContext context) {
    this.context = context;
  }

  /** Begins a change of several keys, and returns the {@link #properties} before it. */
  Map<String, String> beforeChange() {
    original.keySet().removeAll(restored);
    restored.clear();
    return properties();
  }

  /** Returns the levels in the environment by logger, as Spring Boot applies them at start-up. */
  private Map<String, String> properties() {
    var levels = new HashMap<String, String>();
    try {
      Binder.get(context.getEnvironment())
          .bind("logging.level", Bindable.mapOf(String.class, String.class))
          .orElse(Map.of())
          .forEach((name, text) -> loggers(name).forEach(each -> levels.put(each, text)));
    } catch (BindException e) {
      log.debug("Cannot read the log levels", e);
    }
    return levels;
  }

  /**
   * Applies a changed key, if it is a log level. Returns false if a level had to be guessed.
   *
   * @param before the {@link #properties} before the change
   */
  boolean apply(String key, boolean deleted, Map<String, String> before) {
    LoggingSystem system = context.getBeanProvider(LoggingSystem.class).getIfUnique();
    if (system == null || !key.startsWith(PREFIX)) {
      return true;
    }
    String name = key.substring(PREFIX.length());
    boolean guessed = false;
    // Also for an invalid level, which the next change would take for an applied one.
    loggers(name)
        .forEach(each -> original.computeIfAbsent(each, first -> read(system, each, before)));
    try {
      LogLevel level = parse(context.getEnvironment().getProperty(key));
      Optional.ofNullable(group(name))
          .ifPresent(group -> group.configureLogLevel(level, (member, its) -> {}));
      Map<String, String> after = properties();
      for (String logger : loggers(name)) {
        var own = original.getOrDefault(logger, Optional.empty());
        LogLevel next = deleted || level == null ? parseOrNull(after.get(logger)) : level;
        guessed |= next == null && overwritten.contains(logger);
        LogLevel otherwise = own.orElse(logger.equals(ROOT_LOGGER_NAME) ? LogLevel.INFO : null);
        system.setLogLevel(logger, next == null ? otherwise : next);
        if (next == null && !after.containsKey(logger)) {
          restored.add(logger);
        } else {
          restored.remove(logger);
        }
      }
    } catch (IllegalArgumentException e) {
      log.warn(
          "Cannot apply '{}'; set it to trace, debug, info, warn, error or off: {}",
          key,
          e.getMessage());
    }
    return !(guessed && hasOwnConfiguration());
  }

  private Optional<LogLevel> read(LoggingSystem system, String logger, Map<String, String> before) {
    Optional<LogLevel> level = ownLevel(system, logger);
    if (level.isPresent() && before.containsKey(logger)) {
      overwritten.add(logger);
      return Optional.empty();
    }
    return level;
  }

  private static Optional<LogLevel> ownLevel(LoggingSystem system, String logger) {
    // Only the empty name and the inherited level find the root in every logging system.
    boolean root = logger.equals(ROOT_LOGGER_NAME);
    var scope = root ? ConfigurationScope.INHERITED : ConfigurationScope.DIRECT;
    try {
      return Optional.ofNullable(system.getLoggerConfiguration(root ? "" : logger))
          .map(each -> each.getLevelConfiguration(scope))
          .filter(configured -> !configured.isCustom())
          .map(configured -> configured.getLevel());
    } catch (IllegalArgumentException | IllegalStateException unknownToSpring) {
      // Such as FINER in java.util.logging.
      return Optional.empty();
    }
  }

  /** Returns whether anything but {@code logging.level.*} may have set levels at start-up. */
  private boolean hasOwnConfiguration() {
    return Stream.of(SOURCES.split(" ")).anyMatch(context.getEnvironment()::containsProperty)
        || Stream.of("logback", "log4j2", "logging")
            .flatMap(name -> Stream.of(name, name + "-spring", name + "-test"))
            .flatMap(name -> Stream.of(EXTENSIONS.split(" ")).map(name::concat))
            .anyMatch(file -> context.getResource("classpath:" + file).exists());
  }

  private List<String> loggers(String name) {
    LoggerGroup group = group(name);
    return (group == null ? List.of(name) : group.getMembers())
        .stream()
            .map(each -> each.equalsIgnoreCase(ROOT_LOGGER_NAME) ? ROOT_LOGGER_NAME : each)
            .toList();
  }

  private @Nullable LoggerGroup group(String name) {
    LoggerGroups groups = context.getBeanProvider(LoggerGroups.class).getIfUnique();
    LoggerGroup group = groups == null ? null : groups.get(name);
    return group != null && group.hasMembers() ? group : null;
  }

  /** An invalid level of another key was reported when that key changed. */
  private static @Nullable LogLevel parseOrNull(@Nullable String text) {
    try {
      return parse(text);
    } catch (IllegalArgumentException invalid) {
      return null;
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
