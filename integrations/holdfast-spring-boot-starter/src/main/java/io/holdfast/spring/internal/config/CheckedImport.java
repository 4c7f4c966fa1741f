package io.holdfast.spring.internal.config;

import io.holdfast.config.ConfigSnapshot;
import io.holdfast.config.ConfigValue;
import io.holdfast.config.ConfigView;
import io.holdfast.config.internal.view.DefaultConfigView;
import io.holdfast.kv.internal.logging.Log;
import io.holdfast.spring.internal.config.SettingsCheck.Target;
import java.io.File;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.boot.context.properties.source.ConfigurationPropertySources;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.env.PropertySource;

/** Lets only valid values of one bucket into the environment. Used by one thread at a time. */
final class CheckedImport {
  private static final Log log = Log.of(CheckedImport.class);

  private final BucketImport imported;
  private final ConfigView view;
  private final SettingsCheck check;
  private final ConfigurableApplicationContext context;
  private final @Nullable AcceptedValues saved;
  private final LiveChanges changes;
  private final FailedBeans failedBeans;

  /** Whether keys were left out at start-up, so that no valid values are known to compare with. */
  private boolean incomplete;

  private Map<String, Object> applied = Map.of();
  private Map<String, Object> seen = Map.of();

  CheckedImport(
      BucketImport imported,
      ConfigView view,
      SettingsCheck check,
      LogLevels logLevels,
      ConfigurableApplicationContext context,
      @Nullable File directory) {
    this.imported = imported;
    this.view = view;
    this.check = check;
    this.context = context;
    this.changes = new LiveChanges(imported.bucket, check, logLevels, context);
    this.failedBeans = new FailedBeans(check.targets(), context);
    ((DefaultConfigView) view).reportFailedBeans(failedBeans::names);
    this.saved =
        directory == null
            ? null
            : new AcceptedValues(directory.toPath().resolve(imported.bucket + ".accepted"));
  }

  String bucket() {
    return imported.bucket;
  }

  /** Applies the first values or, if they are invalid, the best valid substitute. */
  void load(Map<String, Object> values) {
    seen = values;
    var statics = new StaticSettings(check.targets(), values.keySet());
    var problems = check.problems(imported, values);
    Optional<Map<String, Object>> substitute =
        problems.isEmpty() ? Optional.empty() : substitute(values, problems.keySet(), statics);
    if (substitute.isPresent()) {
      incomplete = saved == null || !saved.read().equals(substitute);
      applied = incomplete ? Map.of() : substitute.get();
      report(problems, view.revision());
      recheck(substitute.get(), statics);
    }
    // Without a substitute, Spring reports the failure itself.
    apply(substitute.orElse(values));
    if (problems.isEmpty() && saved != null && view.state() != ConfigView.State.LOADING) {
      saved.write(values);
    }
    warnIfShadowed(applied.keySet());
  }

  /** Tries the last valid values, then leaving out one key, then all keys of the failing beans. */
  private Optional<Map<String, Object>> substitute(
      Map<String, Object> values, Set<Target> failing, StaticSettings statics) {
    List<String> suspects =
        values.keySet().stream()
            .filter(key -> failing.stream().anyMatch(target -> target.reads(key)))
            .toList();
    Stream<Map<String, Object>> reduced =
        Stream.concat(suspects.stream().map(List::of), Stream.of(suspects))
            .map(
                omitted -> {
                  var rest = new TreeMap<>(values);
                  omitted.forEach(rest::remove);
                  return rest;
                });
    return Stream.concat(saved == null ? Stream.empty() : saved.read().stream(), reduced)
        .filter(candidate -> recheck(candidate, statics).isEmpty())
        .findFirst();
  }

  /**
   * Undoes the earlier checks, and checks other values. A check calls real setters, which may write
   * static fields, so the last one must be of the values that take effect.
   */
  private Map<Target, String> recheck(Map<String, Object> values, StaticSettings statics) {
    statics.restore();
    return check.problems(imported, values);
  }

  /** Applies the view's values, all or none, and publishes the change. */
  void update() {
    ConfigSnapshot snapshot = view.snapshot();
    Map<String, Object> values = BucketImport.valuesOf(snapshot);
    if (values.equals(seen)) {
      return;
    }
    seen = values;
    var statics = new StaticSettings(check.targets(), values.keySet());
    var problems = check.problems(imported, values);
    boolean suspect = !problems.isEmpty();
    if (suspect) {
      // What also fails with the values in use is a limit of the check, not of the change.
      problems.entrySet().removeAll(recheck(applied, statics).entrySet());
    }
    report(problems, snapshot.revision());
    if (suspect) {
      recheck(problems.isEmpty() ? values : applied, statics);
    }
    if (!problems.isEmpty()) {
      return;
    }
    changes.prepare(applied.keySet(), values.keySet());
    Set<String> changed = apply(values);
    incomplete = false;
    if (saved != null) {
      saved.write(values);
    }
    warnIfShadowed(changed);
    if (!changed.isEmpty()) {
      try {
        changes.publish(changed, values.keySet(), ((DefaultConfigView) view)::reportNeedRestart);
      } finally {
        failedBeans.afterRefresh(changed, target -> check.placeholders(imported, values, target));
      }
    }
  }

  private Set<String> apply(Map<String, Object> values) {
    applied = values;
    return imported.apply(values, context.getEnvironment().getPropertySources());
  }

  private void report(Map<Target, String> problems, long revision) {
    var rejections = new TreeMap<String, ConfigValue.Rejection>();
    problems.forEach(
        (target, why) -> {
          log.warn(
              "Rejected revision {} of bucket '{}'; correct the setting: {}",
              revision,
              bucket(),
              why);
          var rejection = new ConfigValue.Rejection(revision, why);
          rejections.put(target.prefix().toString(), rejection);
          // A rollout is judged by the names of the rejections, so name its other keys too.
          for (String key : check.placeholders(imported, seen, target)) {
            if (!target.reads(key)
                && ((incomplete && !seen.containsKey(key))
                    || !Objects.equals(seen.get(key), applied.get(key)))) {
              rejections.putIfAbsent(key, rejection);
            }
          }
        });
    ((DefaultConfigView) view).reportRejections(rejections);
  }

  private void warnIfShadowed(Set<String> keys) {
    for (String key : keys) {
      var name = ConfigurationPropertyName.adapt(key, '.');
      for (var source : ConfigurationPropertySources.get(context.getEnvironment())) {
        if (applied.containsKey(key) && source.getConfigurationProperty(name) != null) {
          if (source.getUnderlyingSource() instanceof PropertySource<?> winner
              && !winner.getName().startsWith(BucketImport.PREFIX)) {
            log.warn(
                "'{}' in bucket '{}' has no effect, because {} overrides it",
                key,
                bucket(),
                winner.getName());
          }
          break;
        }
      }
    }
  }
}
