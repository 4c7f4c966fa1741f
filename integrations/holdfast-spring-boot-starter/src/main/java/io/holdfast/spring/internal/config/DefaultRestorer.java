package io.holdfast.spring.internal.config;

import io.holdfast.kv.internal.logging.Log;
import io.holdfast.spring.internal.config.BeanValues.Value;
import io.holdfast.spring.internal.config.SettingsCheck.Target;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.boot.context.properties.source.MapConfigurationPropertySource;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

/**
 * Gives a properties bean its default again when a key is deleted. Used by one thread at a time.
 */
final class DefaultRestorer {
  /** One logger reports everything that may need a restart. */
  private static final Log log = Log.of(UnappliedKeys.class);

  private static final Pattern LIST_ELEMENT = Pattern.compile("[.\\[]\\d+\\b");

  private final String bucket;
  private final SettingsCheck check;
  private final ConfigurableListableBeanFactory beans;
  private final BeanValues beanValues;

  DefaultRestorer(
      String bucket,
      SettingsCheck check,
      ConfigurableListableBeanFactory beans,
      BeanValues beanValues) {
    this.bucket = bucket;
    this.check = check;
    this.beans = beans;
    this.beanValues = beanValues;
  }

  /** Restores the defaults that a bean's initialization must see. */
  void beforeRefresh(List<Value> before) {
    check.targets().forEach(target -> restoreBeforeInitialization(target, before));
  }

  /** Restores the defaults of the deleted keys whose values the refresh has kept. */
  void afterRefresh(List<Value> before, Set<String> deleted) {
    before.stream().filter(old -> deleted.contains(old.key())).forEach(this::restoreAfterRefresh);
  }

  /**
   * The refresh initializes a bean again, which may derive other values from a default, or reject
   * it.
   */
  private void restoreBeforeInitialization(Target target, List<Value> before) {
    List<Value> own = before.stream().filter(old -> old.target().equals(target)).toList();
    if (own.stream().noneMatch(beanValues::wasUnset) || !beanValues.isInitialized(target)) {
      return;
    }
    var sources = check.boundValues(target);
    List<Value> unbound =
        own.stream()
            .filter(old -> !sources.containsKey(ConfigurationPropertyName.adapt(old.key(), '.')))
            .toList();
    if (unbound.stream().filter(beanValues::wasUnset).anyMatch(beanValues::isOutdated)
        && !tryRestoreAll(target, unbound)) {
      unbound.forEach(beanValues::forgetUnset);
    }
  }

  private void restoreAfterRefresh(Value old) {
    Optional<Object> value = defaultOf(old);
    if (value.isPresent() && trySet(old, value.get()) && beanValues.isInitialized(old.target())) {
      warnOfDerivedValues(old);
    }
  }

  /** A bean that is only half restored would derive values that nobody has configured. */
  private boolean tryRestoreAll(Target target, List<Value> values) {
    var defaults = new LinkedHashMap<Value, Object>();
    var overrides = new LinkedHashMap<Value, Object>();
    for (Value old : values) {
      if (!beanValues.isOutdated(old)) {
        continue;
      }
      Object value = defaultOf(old).orElse(null);
      Object override =
          PropertyReader.value(beans.getBean(target.bean()), target.prefix(), old.key());
      if (value == null || override == null || !beanValues.isSetInPlace(target, old.key())) {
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
        restored.key(),
        bucket,
        restored.target().bean());
  }

  /** Tries twice, because a setter may check its value against another property. */
  private boolean trySetAll(Map<Value, Object> values) {
    var left = new ArrayList<>(values.entrySet());
    for (int pass = 0; pass < 2; pass++) {
      left.removeIf(each -> trySet(each.getKey(), each.getValue()));
    }
    return left.isEmpty();
  }

  /** In the refresh, one bean's failure would keep the others from being bound. */
  private boolean tryRebind(Target target) {
    Object rebinder = beans.getBean(BeanValues.REBINDER);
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
    Target target = old.target();
    Object bean = beanValues.bean(target);
    if (bean == null
        || target.fromFactory()
        || !beans.containsBean(BeanValues.REBINDER)
        || !beanValues.isOutdated(old)) {
      return Optional.empty();
    }
    try {
      Object fresh = check.freshInstance(target);
      Object value = fresh == null ? null : PropertyReader.value(fresh, target.prefix(), old.key());
      if (value != null
          && !beanValues.isUncertain(target, old.key(), value)
          && !LIST_ELEMENT.matcher(old.key()).find()
          && !Defaults.isContainer(value)) {
        return Optional.of(value);
      }
    } catch (RuntimeException e) {
      log.debug("Cannot restore the default of '{}' in bean '{}'", old.key(), target.bean(), e);
    }
    return Optional.empty();
  }

  private boolean trySet(Value old, Object value) {
    try {
      new Binder(new MapConfigurationPropertySource(Map.of(old.key(), value)))
          .bind(old.target().prefix(), Bindable.ofInstance(beans.getBean(old.target().bean())));
      return true;
    } catch (RuntimeException e) {
      log.debug("Cannot set '{}' in bean '{}'", old.key(), old.target().bean(), e);
      return false;
    }
  }
}
