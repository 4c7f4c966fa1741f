package io.holdfast.spring.internal.config;

import io.holdfast.config.ConfigSnapshot;
import io.holdfast.config.internal.snapshot.Snapshots;
import io.holdfast.kv.internal.logging.Log;
import io.holdfast.spring.ConfigChangedEvent;
import java.util.Collection;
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
  private final OutdatedOrders orders;
  private final CopiedValues copies;
  private final DefaultRestorer restorer;
  private final ApplicationContext context;
  private final Set<String> unknownLevels = new TreeSet<>();
  private Map<String, String> levelsBefore = Map.of();

  LiveChanges(
      String bucket,
      SettingsCheck check,
      CopiedValues copies,
      LogLevels logLevels,
      ConfigurableApplicationContext context) {
    this.bucket = bucket;
    this.copies = copies;
    this.logLevels = logLevels;
    this.values = new BeanValues(check, context.getBeanFactory());
    this.unapplied = new UnappliedKeys(bucket, values);
    this.orders = new OutdatedOrders(bucket, check, values);
    this.restorer = new DefaultRestorer(bucket, check, context.getBeanFactory(), values);
    this.context = context;
  }

  /**
   * Call before the environment changes, with the bucket's values before and after, and the
   * properties that get another value, directly or through a placeholder.
   */
  void prepare(Settings before, Settings after, Set<String> revalued) {
    levelsBefore = logLevels.beforeChange();
    copies.beforeChange(before);
    values.beforeChange(target ->
        before.isReadBy(target)
            || after.isReadBy(target)
            || revalued.stream().anyMatch(target::reads));
    List<String> added =
        before.revaluedIn(after).stream().filter(key -> !before.containsKey(key)).toList();
    values.beforeAddition(added, unapplied.keys());
  }

  /** Publishes a change that is not empty, and reports all keys that now need a restart. */
  void publish(
      Set<String> changed,
      Set<String> revalued,
      ConfigSnapshot now,
      Consumer<List<String>> needRestart) {
    var deleted = new TreeSet<>(changed);
    deleted.removeIf(now.keys()::contains);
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
    List<BeanValues.Value> before = unapplied.currentValues(revalued);
    try {
      restorer.beforeRefresh(before);
      context.publishEvent(new ConfigChangedEvent(bucket, changed));
      restorer.afterRefresh(before, deleted);
    } finally {
      needRestart.accept(
          all(
              unapplied.find(before, revalued),
              orders.find(changed, Snapshots.order(now).keys()),
              copies.find(changed)));
    }
  }

  private List<String> all(List<String> ofBeans, Set<String> ofMaps, Set<String> copied) {
    return Stream.of(ofBeans, ofMaps, copied, unknownLevels)
        .flatMap(Collection::stream)
        .distinct()
        .sorted()
        .toList();
  }
}
