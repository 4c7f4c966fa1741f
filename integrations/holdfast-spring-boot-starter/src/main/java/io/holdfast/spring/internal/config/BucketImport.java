package io.holdfast.spring.internal.config;

import io.holdfast.config.ConfigSnapshot;
import io.holdfast.kv.internal.logging.Log;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.EnumerablePropertySource;
import org.springframework.core.env.MapPropertySource;
import org.springframework.core.env.MutablePropertySources;
import org.springframework.core.env.PropertySource;

/**
 * Marks where a bucket is imported, and so its precedence. The values are a separate source in
 * front of it: a Spring Cloud refresh replaces the marker and must leave them alone.
 */
final class BucketImport extends PropertySource.StubPropertySource {
  static final String PREFIX = "holdfast:";

  private static final Log log = Log.of(BucketImport.class);
  private static final String MARKER = "import of " + PREFIX;

  final String bucket;
  final boolean optional;
  final InvalidLevels invalidLevels = new InvalidLevels();

  BucketImport(String bucket, boolean optional) {
    super(MARKER + bucket);
    this.bucket = bucket;
    this.optional = optional;
  }

  /** Returns the imports, highest precedence first. */
  static List<BucketImport> in(ConfigurableEnvironment environment) {
    return environment.getPropertySources().stream()
        .filter(BucketImport.class::isInstance)
        .map(BucketImport.class::cast)
        .toList();
  }

  /** Applying values behind a library's wrapper would bypass what it does, such as decryption. */
  static void warnOfWrapped(ConfigurableEnvironment environment) {
    for (PropertySource<?> source : environment.getPropertySources()) {
      if (source.getName().startsWith(MARKER) && !(source instanceof BucketImport)) {
        String bucket = source.getName().substring(MARKER.length());
        log.warn(
            "Bucket '{}' {}, because {} wraps its property source. For current values, set"
                + " holdfast.config.bucket={} and read the ConfigView bean",
            bucket,
            environment.getPropertySources().contains(PREFIX + bucket)
                ? "is not followed, so its changes need a restart"
                : "is not read at all",
            source.getClass().getName(),
            bucket);
      }
    }
  }

  boolean isApplied(ConfigurableEnvironment environment) {
    return environment.getPropertySources().contains(PREFIX + bucket);
  }

  /** Returns the values that were last applied. */
  Map<String, Object> values(ConfigurableEnvironment environment) {
    return environment.getPropertySources().get(PREFIX + bucket) instanceof MapPropertySource source
        ? source.getSource()
        : Map.of();
  }

  static Map<String, Object> valuesOf(ConfigSnapshot snapshot) {
    var values = new TreeMap<String, Object>();
    snapshot.keys().forEach(key -> values.put(key, snapshot.get(key).orElseThrow()));
    return values;
  }

  /** Replaces all values at once, and returns the keys that changed. */
  Set<String> apply(Map<String, Object> values, MutablePropertySources sources) {
    var next = new MapPropertySource(PREFIX + bucket, values);
    var changed = new TreeSet<>(values.keySet());
    if (sources.get(next.getName()) instanceof EnumerablePropertySource<?> before) {
      changed.addAll(List.of(before.getPropertyNames()));
      changed.removeIf(key -> Objects.equals(before.getProperty(key), values.get(key)));
      sources.replace(next.getName(), next);
    } else {
      sources.addBefore(getName(), next);
    }
    return changed;
  }
}
