package io.holdfast.spring.internal.config;

import io.holdfast.kv.internal.logging.Log;
import io.holdfast.spring.internal.config.SettingsCheck.Target;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;

/**
 * Finds the maps of properties beans that a restart would give another order. A refresh only adds
 * to an existing map. Used by one thread at a time.
 */
final class OutdatedOrders {
  /** One logger reports everything that may need a restart. */
  private static final Log log = Log.of(UnappliedKeys.class);

  private final String bucket;
  private final SettingsCheck check;
  private final BeanValues values;
  private Set<String> outdated = Set.of();

  OutdatedOrders(String bucket, SettingsCheck check, BeanValues values) {
    this.bucket = bucket;
    this.check = check;
    this.values = values;
  }

  /**
   * Call after the refresh. Returns the names of all outdated maps.
   *
   * @param positioned the bucket's keys that have a stored position
   */
  Set<String> find(Set<String> changed, Set<String> positioned) {
    var names = new TreeSet<>(outdated);
    for (String key : changed) {
      if (positioned.contains(key)) {
        var name = ConfigurationPropertyName.adapt(key, '.');
        for (int size = 1; size < name.getNumberOfElements(); size++) {
          names.add(name.chop(size).toString());
        }
      }
    }
    var found = new TreeSet<String>();
    for (Target target : check.targets()) {
      List<String> own = names.stream().filter(target::reads).toList();
      Object bean = own.isEmpty() ? null : values.bean(target);
      Object fresh = bean == null ? null : check.freshInstance(target);
      if (bean != null && fresh != null) {
        own.stream().filter(name -> differs(target, name, bean, fresh)).forEach(found::add);
      }
    }
    found.stream()
        .filter(name -> !outdated.contains(name))
        .forEach(name ->
            log.warn(
                "The order of '{}' changed in bucket '{}', but its bean needs a restart to see that",
                name,
                bucket));
    outdated = found;
    return found;
  }

  private static boolean differs(Target target, String name, Object bean, Object fresh) {
    try {
      return PropertyReader.value(bean, target.prefix(), name) instanceof Map<?, ?> inUse
          && PropertyReader.value(fresh, target.prefix(), name) instanceof LinkedHashMap<?, ?> next
          && !common(inUse, next).equals(common(next, inUse));
    } catch (RuntimeException e) {
      log.debug("Cannot read '{}' from bean '{}'", name, target.bean(), e);
      return false;
    }
  }

  private static List<?> common(Map<?, ?> map, Map<?, ?> other) {
    return map.keySet().stream().filter(other::containsKey).toList();
  }
}
