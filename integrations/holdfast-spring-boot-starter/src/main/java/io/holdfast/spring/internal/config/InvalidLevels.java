package io.holdfast.spring.internal.config;

import io.holdfast.kv.internal.logging.Log;
import java.util.Map;
import java.util.TreeMap;
import org.springframework.boot.context.properties.bind.BindException;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.bind.PropertySourcesPlaceholdersResolver;
import org.springframework.boot.context.properties.source.ConfigurationPropertySources;
import org.springframework.boot.logging.LogLevel;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.MapPropertySource;

/**
 * Keeps a bucket's invalid log levels out of the environment while Spring Boot configures logging,
 * because it would refuse to start. Used only by the thread that starts the application.
 */
final class InvalidLevels {
  private static final Log log = Log.of(LogLevels.class);

  private final Map<String, Object> withheld = new TreeMap<>();

  /** Call after all buckets are applied, because a level can refer to another bucket's key. */
  void withhold(BucketImport imported, ConfigurableEnvironment environment) {
    if (bindsLevels(Binder.get(environment))) {
      return;
    }
    var valid = new TreeMap<String, Object>();
    imported
        .values(environment)
        .forEach(
            (key, value) -> (isValid(key, value, environment) ? valid : withheld).put(key, value));
    imported.apply(valid, environment.getPropertySources());
  }

  /**
   * Restores the withheld levels, so that they do not count as a change. Applies those whose
   * placeholder has been defined since, and warns of the others.
   */
  void restore(BucketImport imported, ConfigurableEnvironment environment, LogLevels levels) {
    if (withheld.isEmpty()) {
      return;
    }
    Map<String, String> before = levels.beforeChange();
    var all = new TreeMap<>(withheld);
    all.putAll(imported.values(environment));
    imported.apply(all, environment.getPropertySources());
    withheld.forEach(
        (key, value) -> {
          if (key.startsWith(LogLevels.PREFIX) && isValid(key, value, environment)) {
            levels.apply(key, /* asAtStart= */ true, before);
          } else {
            log.warn(
                "Cannot apply '{}' of bucket '{}', because it is not a logger's level; set"
                    + " logging.level.NAME to trace, debug, info, warn, error or off",
                key,
                imported.bucket);
          }
        });
    withheld.clear();
  }

  private static boolean isValid(String key, Object value, ConfigurableEnvironment environment) {
    var alone =
        ConfigurationPropertySources.from(new MapPropertySource("level", Map.of(key, value)));
    return bindsLevels(new Binder(alone, new PropertySourcesPlaceholdersResolver(environment)));
  }

  private static boolean bindsLevels(Binder binder) {
    try {
      binder.bind("logging.level", Bindable.mapOf(String.class, LogLevel.class));
      return true;
    } catch (BindException invalid) {
      return false;
    }
  }
}
