package io.holdfast.spring.internal.config;

import io.holdfast.kv.internal.logging.Log;
import io.holdfast.spring.internal.config.SettingsCheck.Target;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.scope.ScopedObject;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.context.properties.bind.BindMethod;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.boot.context.properties.source.MapConfigurationPropertySource;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

/**
 * Finds the changed keys that a properties bean has not followed: it has the same value as before
 * the change, and would have another after a restart. Used by one thread at a time.
 */
final class UnappliedKeys {
  private static final Log log = Log.of(UnappliedKeys.class);
  private static final String REBINDER = "configurationPropertiesRebinder";
  private static final Pattern LIST_ELEMENT = Pattern.compile("[.\\[]\\d+\\b");

  private record Value(Target target, String key, String text) {}

  private final String bucket;
  private final SettingsCheck check;
  private final ConfigurableListableBeanFactory beans;

  /** What each bean that nothing binds again had read before the first change. */
  private final Map<Target, Map<ConfigurationPropertyName, Object>> bound = new HashMap<>();

  /** The values such as false or zero that each bean had before a key was added. */
  private final Map<Map.Entry<Target, String>, Object> overridden = new HashMap<>();

  private List<String> unapplied = List.of();

  UnappliedKeys(String bucket, SettingsCheck check, ConfigurableListableBeanFactory beans) {
    this.bucket = bucket;
    this.check = check;
    this.beans = beans;
  }

  /** Call before the environment changes, with the keys that may change. */
  void beforeChange(Set<String> keys) {
    for (Target target : check.targets()) {
      if (keys.stream().anyMatch(target::reads) && bean(target) != null && !isRebound(target)) {
        bound.computeIfAbsent(target, check::boundValues);
      }
    }
  }

  /** Call before the refresh, with the keys that the bucket did not have. */
  void beforeAddition(List<String> keys) {
    for (Target target : check.targets()) {
      for (String key : keys.stream().filter(target::reads).toList()) {
        Object bean = bean(target);
        boolean known = !unapplied.contains(key) && read(target, key, bean) != null;
        Object value =
            bean != null && known ? PropertyReader.value(bean, target.prefix(), key) : null;
        overridden.remove(Map.entry(target, key));
        if (value != null
            && !Defaults.isContainer(value)
            && Defaults.isUnset(value)
            && !Defaults.isDestroyed(target.type())
            && isSetInPlace(target, key)) {
          overridden.put(Map.entry(target, key), value);
        }
      }
    }
  }

  private boolean isRebound(Target target) {
    Object how = beans.getBeanDefinition(target.bean()).getAttribute(BindMethod.class.getName());
    return beans.containsBean(REBINDER)
        && !target.type().isRecord()
        && how != BindMethod.VALUE_OBJECT;
  }

  /** Runs the refresh for a change, and reports all keys that need a restart afterwards. */
  void around(
      Set<String> changed, Set<String> deleted, Runnable refresh, Consumer<List<String>> report) {
    var keys = new TreeSet<>(changed);
    keys.addAll(unapplied);
    var before = new ArrayList<Value>();
    for (Target target : check.targets()) {
      for (String key : keys.stream().filter(target::reads).toList()) {
        String text = read(target, key, bean(target));
        if (text != null) {
          before.add(new Value(target, key, text));
        }
      }
    }
    try {
      check.targets().forEach(target -> restoreBeforeInitialization(target, before));
      refresh.run();
      before.stream().filter(old -> deleted.contains(old.key)).forEach(this::restoreAfterRefresh);
    } finally {
      report.accept(compare(before, changed));
    }
  }

  /**
   * The refresh initializes a bean again, which may derive other values from a default, or reject
   * it.
   */
  private void restoreBeforeInitialization(Target target, List<Value> before) {
    List<Value> own = before.stream().filter(old -> old.target.equals(target)).toList();
    if (own.stream().noneMatch(this::wasUnset) || !isInitialized(target)) {
      return;
    }
    var sources = check.boundValues(target);
    List<Value> unbound =
        own.stream()
            .filter(old -> !sources.containsKey(ConfigurationPropertyName.adapt(old.key, '.')))
            .toList();
    if (unbound.stream().filter(this::wasUnset).anyMatch(this::isOutdated)
        && !tryRestoreAll(target, unbound)) {
      unbound.forEach(old -> overridden.remove(Map.entry(target, old.key)));
    }
  }

  private void restoreAfterRefresh(Value old) {
    Optional<Object> value = defaultOf(old);
    if (value.isPresent() && trySet(old, value.get()) && isInitialized(old.target)) {
      warnOfDerivedValues(old);
    }
  }

  /** A bean that is only half restored would derive values that nobody has configured. */
  private boolean tryRestoreAll(Target target, List<Value> values) {
    var defaults = new LinkedHashMap<Value, Object>();
    var overrides = new LinkedHashMap<Value, Object>();
    for (Value old : values) {
      if (!isOutdated(old)) {
        continue;
      }
      Object value = defaultOf(old).orElse(null);
      Object override =
          PropertyReader.value(beans.getBean(target.bean()), target.prefix(), old.key);
      if (value == null || override == null || !isSetInPlace(target, old.key)) {
        return false;
      }
      defaults.put(old, value);
      overrides.put(old, override);
    }
    boolean restored = trySetAll(defaults) && tryRebind(target);
    if (restored) {
      defaults.keySet().forEach(this::warnOfDerivedValues);
    } else {
      trySetAll(overrides);
    }
    return restored;
  }

  /** A second initialization does not have to undo the first. */
  private void warnOfDerivedValues(Value restored) {
    log.warn(
        "'{}' is no longer set in bucket '{}', and bean '{}' has its default again, but values that"
            + " the bean derived from it may need a restart",
        restored.key,
        bucket,
        restored.target.bean());
  }

  /** Tries twice, because a setter may check its value against another property. */
  private boolean trySetAll(Map<Value, Object> values) {
    var left = new ArrayList<>(values.entrySet());
    for (int pass = 0; pass < 2; pass++) {
      left.removeIf(each -> trySet(each.getKey(), each.getValue()));
    }
    return left.isEmpty();
  }

  private boolean isSetInPlace(Target target, String key) {
    return Defaults.isSetInPlace(beans.getBean(target.bean()), target.prefix(), key);
  }

  private boolean wasUnset(Value old) {
    return overridden.containsKey(Map.entry(old.target, old.key));
  }

  /** In the refresh, one bean's failure would keep the others from being bound. */
  private boolean tryRebind(Target target) {
    Object rebinder = beans.getBean(REBINDER);
    try {
      ReflectionUtils.invokeMethod(
          ClassUtils.getMethod(rebinder.getClass(), "rebind", String.class),
          rebinder,
          target.bean());
      return true;
    } catch (RuntimeException e) {
      log.debug("Bean '{}' rejects its defaults", target.bean(), e);
      return false;
    }
  }

  /**
   * Spring Cloud 5.1 gives a deleted key its default, and 4.3 keeps the last value. Only a single
   * value is restored, and only where the class itself shows the default.
   */
  private Optional<Object> defaultOf(Value old) {
    Target target = old.target;
    Object bean = bean(target);
    if (bean == null || target.fromFactory() || !beans.containsBean(REBINDER) || !isOutdated(old)) {
      return Optional.empty();
    }
    try {
      Object fresh = check.freshInstance(target);
      Object value = fresh == null ? null : PropertyReader.value(fresh, target.prefix(), old.key);
      if (value != null
          && !isUncertain(target, old.key, value)
          && !LIST_ELEMENT.matcher(old.key).find()
          && !Defaults.isContainer(value)) {
        return Optional.of(value);
      }
    } catch (RuntimeException e) {
      log.debug("Cannot restore the default of '{}' in bean '{}'", old.key, target.bean(), e);
    }
    return Optional.empty();
  }

  private boolean trySet(Value old, Object value) {
    try {
      new Binder(new MapConfigurationPropertySource(Map.of(old.key, value)))
          .bind(old.target.prefix(), Bindable.ofInstance(beans.getBean(old.target.bean())));
      return true;
    } catch (RuntimeException e) {
      log.debug("Cannot set '{}' in bean '{}'", old.key, old.target.bean(), e);
      return false;
    }
  }

  private List<String> compare(List<Value> before, Set<String> changed) {
    List<Value> kept = before.stream().filter(this::isOutdated).toList();
    for (Value value : kept) {
      if (changed.contains(value.key)) {
        log.warn(
            "'{}' changed in bucket '{}', but bean '{}' needs a restart to see that",
            value.key,
            bucket,
            value.target.bean());
      }
    }
    unapplied = kept.stream().map(Value::key).distinct().sorted().toList();
    return unapplied;
  }

  private boolean isOutdated(Value old) {
    if (!old.text.equals(read(old.target, old.key, bean(old.target)))) {
      return false;
    }
    Object instance = check.freshInstance(old.target);
    String fresh = read(old.target, old.key, instance);
    // Without a fresh instance, a value that stays the same is suspect, unless there is none.
    return !old.text.equals(fresh == null ? PropertyReader.NO_VALUE : fresh)
        || (instance != null && fresh != null && differsDespiteText(old, instance));
  }

  /** A text can hide a secret, miss a renamed property, or lack the bean's initialization. */
  private boolean differsDespiteText(Value old, Object fresh) {
    Target target = old.target;
    var name = ConfigurationPropertyName.adapt(old.key, '.');
    Object source = check.boundValues(target).get(name);
    Object value = PropertyReader.value(fresh, target.prefix(), old.key);
    var first = bound.get(target);
    Object bean = bean(target);
    if (bean == null || (first != null && Objects.equals(first.get(name), source))) {
      return false;
    }
    if (value == null) {
      return first != null && !bean.equals(fresh);
    }
    return (source == null && isUncertain(target, old.key, value))
        || (first != null
            && !Objects.deepEquals(value, PropertyReader.value(bean, target.prefix(), old.key)));
  }

  private boolean isUncertain(Target target, String key, Object value) {
    return Defaults.isUnset(value)
        && !value.equals(overridden.get(Map.entry(target, key)))
        && isInitialized(target);
  }

  private boolean isInitialized(Target target) {
    return Defaults.isInitialized(target.type(), beans.getBeanDefinition(target.bean()));
  }

  /** Returns null for a bean that reads the new values when it is created. */
  private @Nullable Object bean(Target target) {
    Object bean = beans.containsSingleton(target.bean()) ? beans.getBean(target.bean()) : null;
    return bean instanceof ScopedObject ? null : bean;
  }

  private static @Nullable String read(Target target, String key, @Nullable Object bean) {
    try {
      return bean == null ? null : PropertyReader.read(bean, target.prefix(), key);
    } catch (RuntimeException e) {
      log.debug("Cannot read '{}' from bean '{}'", key, target.bean(), e);
      return null;
    }
  }
}
