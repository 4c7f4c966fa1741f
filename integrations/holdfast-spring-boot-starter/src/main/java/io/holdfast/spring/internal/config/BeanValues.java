package io.holdfast.spring.internal.config;

import io.holdfast.kv.internal.logging.Log;
import io.holdfast.spring.internal.config.SettingsCheck.Target;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.scope.ScopedObject;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.context.properties.bind.BindMethod;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;

/**
 * Compares the values of properties beans with those that a restart would give them. It remembers
 * what the beans had before a change, where a fresh instance cannot show that. Used by one thread
 * at a time.
 */
final class BeanValues {
  /** One logger reports everything that may need a restart. */
  private static final Log log = Log.of(UnappliedKeys.class);

  static final String REBINDER = "configurationPropertiesRebinder";

  /** What a bean had for a key before the refresh. */
  record Value(Target target, String key, String text) {}

  private final SettingsCheck check;
  private final ConfigurableListableBeanFactory beans;

  /** What each bean that nothing binds again had read before the first change. */
  private final Map<Target, Map<ConfigurationPropertyName, Object>> bound = new HashMap<>();

  /** The values such as false or zero that each bean had before a key was added. */
  private final Map<Map.Entry<Target, String>, Object> overridden = new HashMap<>();

  BeanValues(SettingsCheck check, ConfigurableListableBeanFactory beans) {
    this.check = check;
    this.beans = beans;
  }

  /** Call before the environment changes, with a test for the beans that may be affected. */
  void beforeChange(Predicate<Target> affected) {
    for (Target target : check.targets()) {
      if (affected.test(target) && bean(target) != null && !isRebound(target)) {
        bound.computeIfAbsent(target, check::boundValues);
      }
    }
  }

  /**
   * Call before the refresh, with the keys that the bucket did not have, and those that still need
   * a restart.
   */
  void beforeAddition(List<String> keys, List<String> unapplied) {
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

  /** Returns what each existing bean has for the keys that it reads. */
  List<Value> current(Set<String> keys) {
    var values = new ArrayList<Value>();
    for (Target target : check.targets()) {
      for (String key : keys.stream().filter(target::reads).toList()) {
        String text = read(target, key, bean(target));
        if (text != null) {
          values.add(new Value(target, key, text));
        }
      }
    }
    return values;
  }

  boolean isSetInPlace(Target target, String key) {
    return Defaults.isSetInPlace(beans.getBean(target.bean()), target.prefix(), key);
  }

  /** Forgets the value from before the key was added, because the bean could not return to it. */
  void forgetUnset(Value old) {
    overridden.remove(Map.entry(old.target, old.key));
  }

  /** Returns whether the bean had a value such as false or zero before the key was added. */
  boolean wasUnset(Value old) {
    return overridden.containsKey(Map.entry(old.target, old.key));
  }

  /** Returns whether the bean still has this value, and would have another after a restart. */
  boolean isOutdated(Value old) {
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

  /** Returns whether the bean's initialization may replace this value of a fresh instance. */
  boolean isUncertain(Target target, String key, Object value) {
    return Defaults.isUnset(value)
        && !value.equals(overridden.get(Map.entry(target, key)))
        && isInitialized(target);
  }

  boolean isInitialized(Target target) {
    return Defaults.isInitialized(target.type(), beans.getBeanDefinition(target.bean()));
  }

  /** Returns null for a bean that reads the new values when it is created. */
  @Nullable Object bean(Target target) {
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
