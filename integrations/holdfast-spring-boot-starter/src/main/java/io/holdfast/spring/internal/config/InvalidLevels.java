package io.holdfast.spring.internal.config;

import io.holdfast.kv.internal.logging.Log;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.springframework.boot.context.properties.bind.BindException;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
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

  /** A placeholder or an encrypted value can become valid before Spring Boot reads it. */
  private static final Pattern EXPRESSION = Pattern.compile("[{(:]");

  private final Map<String, Object> withheld = new TreeMap<>();
  private Settings all = Settings.NONE;

  /** Call after all buckets are applied, because a level can refer to another bucket's key. */
  void withhold(BucketImport imported, ConfigurableEnvironment environment) {
    if (bindsLevels(Binder.get(environment))) {
      return;
    }
    var valid = new LinkedHashMap<String, Object>();
    all = imported.values(environment);
    all.forEach((key, value) -> {
      var alone = new MapPropertySource(imported.bucket, Map.of(key, value));
      var binder = new Binder(ConfigurationPropertySources.from(alone));
      boolean expression = EXPRESSION.matcher(value.toString()).find();
      (expression || bindsLevels(binder) ? valid : withheld).put(key, value);
    });
    imported.apply(Settings.from(valid), environment.getPropertySources());
  }

  /** Warns of the withheld levels, and restores them so that they do not count as a change. */
  void restore(BucketImport imported, ConfigurableEnvironment environment) {
    if (withheld.isEmpty()) {
      return;
    }
    for (String key : withheld.keySet()) {
      log.warn(
          "Cannot apply '{}' of bucket '{}', because it is not a logger's level; set"
              + " logging.level.NAME to trace, debug, info, warn, error or off",
          key,
          imported.bucket);
    }
    imported.apply(all, environment.getPropertySources());
    withheld.clear();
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
