package io.holdfast.spring.internal.config;

import io.holdfast.kv.internal.logging.Log;
import io.holdfast.spring.ConfigChangedEvent;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ConfigurableApplicationContext;

/** Passes a bucket's changes to the loggers and beans. Used by one thread at a time. */
final class LiveChanges {
  private static final Log log = Log.of(CheckedImport.class);

  private final String bucket;
  private final LogLevels logLevels;
  private final BeanValues values;
  private final UnappliedKeys unapplied;
  private final DefaultRestorer restorer;
  private final ApplicationContext context;
  private final Set<String> unknownLevels = new TreeSet<>();
  private Map<String, String> levelsBefore = Map.of();

  LiveChanges(
      String bucket,
      SettingsCheck check,
      LogLevels logLevels,
      ConfigurableApplicationContext context) {
    this.bucket = bucket;
    this.logLevels = logLevels;
    this.values = new BeanValues(check, context.getBeanFactory());
    this.unapplied = new UnappliedKeys(bucket, values);
    this.restorer = new DefaultRestorer(bucket, check, context.getBeanFactory(), values);
    this.context = context;
  }

  /** Call before the environment changes, with the bucket's keys before and after. */
  void prepare(Set<String> before, Set<String> after) {
    levelsBefore = logLevels.beforeChange();
    values.beforeChange(before);
    values.beforeChange(after);
    List<String> added = after.stream().filter(key -> !before.contains(key)).toList();
    values.beforeAddition(added, unapplied.keys());
  }

  /** Publishes a change that is not empty, and reports all keys that now need a restart. */
  void publish(Set<String> changed, Set<String> present, Consumer<List<String>> needRestart) {
    var deleted = new TreeSet<>(changed);
    deleted.removeAll(present);
    unknownLevels.removeAll(changed);
    for (String key : changed) {
      if (!logLevels.apply(key, deleted.contains(key), levelsBefore)) {
        unknownLevels.add(key);
        log.warn(
            "'{}' is no longer set in bucket '{}', but the level without it needs a restart",
            key,
            bucket);
      }
    }
    List<BeanValues.Value> before = unapplied.currentValues(changed);
    try {
      restorer.beforeRefresh(before);
      context.publishEvent(new ConfigChangedEvent(bucket, changed));
      restorer.afterRefresh(before, deleted);
    } finally {
      needRestart.accept(withLevels(unapplied.find(before, changed)));
    }
  }

  private List<String> withLevels(List<String> ofBeans) {
    return Stream.concat(ofBeans.stream(), unknownLevels.stream()).distinct().sorted().toList();
  }
}
