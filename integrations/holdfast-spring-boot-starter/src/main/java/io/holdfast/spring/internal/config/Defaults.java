package io.holdfast.spring.internal.config;

import java.lang.reflect.AnnotatedElement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.springframework.beans.factory.Aware;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.beans.factory.InitializingBean;
import org.springframework.beans.factory.config.BeanDefinition;
import org.springframework.boot.context.properties.bind.BindConstructorProvider;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.core.annotation.MergedAnnotations;
import org.springframework.util.ObjectUtils;
import org.springframework.util.ReflectionUtils;
import org.springframework.util.unit.DataSize;

/** Judges the values of a scratch instance, which has had no injection or initialization. */
final class Defaults {
  /** Simple names, because some of these annotations are optional. */
  private static final Set<String> CALLBACKS =
      Set.of("PostConstruct", "Value", "Autowired", "Inject", "Resource");

  private Defaults() {}

  /** Returns whether initialization may replace this value with the actual default. */
  static boolean isUnset(Object value) {
    return (value instanceof Number number && number.doubleValue() <= 0)
        || (value instanceof Duration time && time.compareTo(Duration.ZERO) <= 0)
        || (value instanceof DataSize size && size.toBytes() <= 0)
        || value.equals(false)
        || value.equals('\0')
        || ObjectUtils.isEmpty(value);
  }

  static boolean isInitialized(Class<?> type, BeanDefinition definition) {
    var members = new ArrayList<AnnotatedElement>(List.of(type.getDeclaredConstructors()));
    ReflectionUtils.doWithFields(type, members::add);
    ReflectionUtils.doWithMethods(type, members::add);
    return definition.getInitMethodName() != null
        || definition.hasPropertyValues()
        || InitializingBean.class.isAssignableFrom(type)
        || Aware.class.isAssignableFrom(type)
        || members.stream()
            .flatMap(member -> MergedAnnotations.from(member).stream())
            .anyMatch(annotation -> CALLBACKS.contains(annotation.getType().getSimpleName()));
  }

  /** Returns whether a refresh runs a cleanup, which must see the values that it has to undo. */
  static boolean isDestroyed(Class<?> type) {
    return DisposableBean.class.isAssignableFrom(type)
        || AutoCloseable.class.isAssignableFrom(type)
        || Stream.of(ReflectionUtils.getAllDeclaredMethods(type))
            .flatMap(method -> MergedAnnotations.from(method).stream())
            .anyMatch(annotation -> annotation.getType().getSimpleName().equals("PreDestroy"));
  }

  /**
   * Binding one key of a map's value or of an immutable object would replace all of that object.
   */
  static boolean isSetInPlace(Object bean, ConfigurationPropertyName prefix, String key) {
    var name = ConfigurationPropertyName.adapt(key, '.');
    for (int size = prefix.getNumberOfElements() + 1; size < name.getNumberOfElements(); size++) {
      Object owner = PropertyReader.value(bean, prefix, name.chop(size).toString());
      if (owner == null
          || isContainer(owner)
          || owner.getClass().isRecord()
          || BindConstructorProvider.DEFAULT.getBindConstructor(owner.getClass(), false) != null) {
        return false;
      }
    }
    return true;
  }

  static boolean isContainer(Object value) {
    return value instanceof Collection || value instanceof Map || value.getClass().isArray();
  }
}
