package io.holdfast.spring.internal.config;

import io.holdfast.kv.internal.logging.Log;
import io.holdfast.spring.internal.store.SetupException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Set;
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
  private static final String OPTIONAL = "optional ";

  final String bucket;
  final boolean optional;
  final InvalidLevels invalidLevels = new InvalidLevels();
  final TrialSources trial;

  BucketImport(String bucket, boolean optional) {
    super((optional ? OPTIONAL : "") + MARKER + bucket);
    this.bucket = bucket;
    this.optional = optional;
    this.trial = new TrialSources(PREFIX + bucket, getName());
  }

  /** Returns the imports, highest precedence first. */
  static List<BucketImport> in(ConfigurableEnvironment environment) {
    return environment.getPropertySources().stream()
        .filter(BucketImport.class::isInstance)
        .map(BucketImport.class::cast)
        .toList();
  }

  /**
   * Refuses a mandatory import that a library's wrapper keeps from being read. Applying values
   * behind the wrapper would bypass what it does, such as decryption.
   */
  static void checkWrapped(ConfigurableEnvironment environment) {
    for (PropertySource<?> source : environment.getPropertySources()) {
      String name = source.getName();
      boolean optional = name.startsWith(OPTIONAL + MARKER);
      if ((optional || name.startsWith(MARKER)) && !(source instanceof BucketImport)) {
        String bucket = name.substring(name.indexOf(MARKER) + MARKER.length());
        String cause = source.getClass().getName() + " wraps its property source";
        String remedy = "set holdfast.config.bucket=" + bucket + " and read the ConfigView bean";
        boolean read = environment.getPropertySources().contains(PREFIX + bucket);
        if (!read && !optional) {
          throw new SetupException(
              "Cannot import holdfast:%s: %s.".formatted(bucket, cause),
              "Set holdfast.url, so that the bucket is read earlier. Or remove the import, %s."
                  .formatted(remedy));
        }
        log.warn(
            "Bucket '{}' {}, because {}. For current values, {}",
            bucket,
            read ? "is not followed, so its changes need a restart" : "is not read at all",
            cause,
            remedy);
      }
    }
  }

  boolean isApplied(ConfigurableEnvironment environment) {
    return environment.getPropertySources().contains(PREFIX + bucket);
  }

  /** Returns the values that were last applied. */
  Settings values(ConfigurableEnvironment environment) {
    return environment.getPropertySources().get(PREFIX + bucket) instanceof MapPropertySource source
        ? Settings.from(source.getSource())
        : Settings.NONE;
  }

  /** Replaces all values at once, and returns the keys that changed or moved. */
  Set<String> apply(Settings values, MutablePropertySources sources) {
    String name = PREFIX + bucket;
    if (!(sources.get(name) instanceof EnumerablePropertySource<?> source)) {
      sources.addBefore(getName(), new BucketValues(name, values));
      return Settings.NONE.changedIn(values);
    }
    Set<String> changed = valuesIn(source).changedIn(values);
    sources.replace(
        name,
        source instanceof BucketValues own ? own.holding(values) : new BucketValues(name, values));
    return changed;
  }

  /** A library may have wrapped the source. */
  private static Settings valuesIn(EnumerablePropertySource<?> source) {
    if (source instanceof BucketValues own) {
      return own.getSource();
    }
    var values = new LinkedHashMap<String, Object>();
    for (String key : source.getPropertyNames()) {
      values.put(key, String.valueOf(source.getProperty(key)));
    }
    return Settings.from(values);
  }
}
