package io.holdfast.spring.internal.config;

import io.holdfast.config.ConfigSnapshot;
import io.holdfast.config.ConfigValue;
import io.holdfast.config.ConfigView;
import io.holdfast.config.internal.view.DefaultConfigView;
import io.holdfast.kv.internal.logging.Log;
import io.holdfast.spring.internal.store.HoldfastProperties;
import io.holdfast.spring.internal.store.SetupException;
import java.io.File;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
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
  private final AnnotationSettings annotations;
  private final ConfigurableApplicationContext context;
  private final @Nullable AcceptedValues saved;
  private final Duration timeout;
  private final LiveChanges changes;
  private final FailedBeans failedBeans;

  private Settings applied = Settings.NONE;
  private Settings seen = Settings.NONE;

  CheckedImport(
      BucketImport imported,
      ConfigView view,
      SettingsCheck check,
      LogLevels logLevels,
      ConfigurableApplicationContext context,
      HoldfastProperties.ConfigSettings settings) {
    File directory = settings.localCopyDir();
    this.timeout = settings.timeout();
    this.imported = imported;
    this.view = view;
    this.check = check;
    this.context = context;
    this.annotations = new AnnotationSettings(context);
    var copies = new CopiedValues(imported, annotations, context);
    this.changes = new LiveChanges(imported.bucket, check, copies, logLevels, context);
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

  /** Applies the first values or, if they are invalid, the last valid ones. */
  void load(Settings values) {
    seen = values;
    var statics = new StaticSettings(check.targets(), values);
    var problems = problems(values);
    Optional<Settings> substitute = problems.isEmpty() ? Optional.empty() : lastValid(statics);
    if (substitute.isPresent()) {
      applied = substitute.get();
      report(problems, view.revision());
    }
    if (!problems.isEmpty()) {
      recheck(substitute.orElse(values), statics);
    }
    // Without a substitute, Spring has the last word, but its report would quote the value.
    if (substitute.isEmpty()
        && problems.reasons().stream().anyMatch(SettingsCheck::concernsSecret)) {
      throw new SetupException(
          "Cannot import holdfast:%s: %s."
              .formatted(bucket(), String.join("; ", problems.reasons())),
          "No earlier valid value is known. Correct the setting with 'holdfast config set %s'."
              .formatted(bucket()));
    }
    apply(substitute.orElse(values));
    if (problems.isEmpty() && saved != null && view.state() != ConfigView.State.LOADING) {
      saved.write(values);
    }
    warnIfShadowed(applied.keySet());
  }

  /** Tries the history first, because the local copy may be much older. */
  private Optional<Settings> lastValid(StaticSettings statics) {
    return Stream.concat(
            history(), saved == null ? Stream.empty() : saved.read().map(Settings::from).stream())
        .filter(candidate -> recheck(candidate, statics).isEmpty())
        .findFirst();
  }

  private Stream<Settings> history() {
    // A start from the local copy must not wait for the store a second time.
    if (view.problem().isPresent()) {
      return Stream.empty();
    }
    try {
      return ((DefaultConfigView) view)
          .history()
          .toCompletableFuture()
          .get(timeout.toNanos(), TimeUnit.NANOSECONDS)
          .substitutes(key -> true)
          .map(Settings::from);
    } catch (ExecutionException | TimeoutException e) {
      log.warn("Cannot read the last valid settings from the history of bucket '{}'", bucket(), e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    return Stream.empty();
  }

  /**
   * Undoes the earlier checks, and checks other values. A check calls real setters, which may write
   * static fields, so the last one must be of the values that take effect.
   */
  private Problems recheck(Settings values, StaticSettings statics) {
    statics.restore();
    return problems(values);
  }

  private Problems problems(Settings values) {
    return new Problems(check.problems(imported, values), annotations.problems(imported, values));
  }

  /** Applies the view's values, all or none, and publishes the change. */
  void update() {
    ConfigSnapshot snapshot = view.snapshot();
    Settings values = seen.next(snapshot);
    boolean same = seen.changedIn(values).isEmpty();
    seen = values;
    if (same) {
      return;
    }
    var statics = new StaticSettings(check.targets(), values);
    var problems = problems(values);
    boolean suspect = !problems.isEmpty();
    if (suspect) {
      // What also fails with the values in use is a limit of the check, not of the change.
      problems = problems.without(recheck(applied, statics));
    }
    report(problems, snapshot.revision());
    if (suspect) {
      recheck(problems.isEmpty() ? values : applied, statics);
    }
    if (!problems.isEmpty()) {
      return;
    }
    Set<String> revalued = Placeholders.dependents(context.getEnvironment(), imported, values);
    revalued.addAll(applied.revaluedIn(values));
    changes.prepare(applied, values, revalued);
    Set<String> changed = apply(values);
    if (saved != null) {
      saved.write(values);
    }
    warnIfShadowed(changed);
    if (!changed.isEmpty()) {
      try {
        changes.publish(changed, revalued, snapshot, ((DefaultConfigView) view)::reportNeedRestart);
      } finally {
        failedBeans.afterRefresh(changed, target -> check.placeholders(imported, values, target));
      }
    }
  }

  private Set<String> apply(Settings values) {
    applied = values;
    return imported.apply(values, context.getEnvironment().getPropertySources());
  }

  private void report(Problems problems, long revision) {
    var rejections = new TreeMap<String, ConfigValue.Rejection>();
    for (String why : problems.reasons()) {
      log.warn(
          "Rejected revision {} of bucket '{}'; correct the setting: {}", revision, bucket(), why);
    }
    problems
        .ofAnnotations()
        .forEach((key, why) -> rejections.put(key, new ConfigValue.Rejection(revision, why)));
    problems
        .ofBeans()
        .forEach((target, why) -> {
          var rejection = new ConfigValue.Rejection(revision, why);
          rejections.put(target.prefix().toString(), rejection);
          // A rollout is judged by the names of the rejections, so name its other keys too.
          for (String key : check.placeholders(imported, seen, target)) {
            if (!target.reads(key) && !Objects.equals(seen.get(key), applied.get(key))) {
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
