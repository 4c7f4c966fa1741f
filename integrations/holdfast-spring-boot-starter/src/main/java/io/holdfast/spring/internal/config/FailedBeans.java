package io.holdfast.spring.internal.config;

import io.holdfast.spring.internal.config.SettingsCheck.Target;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.function.Function;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.cloud.context.properties.ConfigurationPropertiesRebinder;

/**
 * The beans that Spring Cloud's last refresh could not bind. Only those with a changed key count,
 * because some beans fail at every refresh. Thread-safe.
 */
final class FailedBeans {
  private final List<Target> targets;
  private final BeanFactory beans;
  private final Set<String> changedBeans = new ConcurrentSkipListSet<>();

  /** Spring Cloud's own map, so that a refresh for another bucket clears it too. */
  private volatile Map<String, Exception> errors = Map.of();

  FailedBeans(List<Target> targets, BeanFactory beans) {
    this.targets = targets;
    this.beans = beans;
  }

  /** Call with the changed keys, and the names that a bean's placeholders refer to. */
  void afterRefresh(Set<String> changed, Function<Target, Set<String>> placeholders) {
    if (beans.containsBean(BeanValues.REBINDER)
        && beans.getBean(BeanValues.REBINDER) instanceof ConfigurationPropertiesRebinder rebinder) {
      errors = rebinder.getErrors();
      for (Target target : targets) {
        if (changed.stream().anyMatch(target::reads)
            || (errors.containsKey(target.bean())
                && !Collections.disjoint(changed, placeholders.apply(target)))) {
          changedBeans.add(target.bean());
        }
      }
    }
  }

  List<String> names() {
    return changedBeans.stream().filter(errors::containsKey).toList();
  }
}
