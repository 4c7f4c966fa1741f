package io.holdfast.spring.internal.config;

import static org.springframework.context.support.PropertySourcesPlaceholderConfigurer.ENVIRONMENT_PROPERTIES_PROPERTY_SOURCE_NAME;

import io.holdfast.spring.internal.config.SettingsCheck.Target;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.context.properties.bind.BindMethod;
import org.springframework.context.support.PropertySourcesPlaceholderConfigurer;
import org.springframework.util.ObjectUtils;
import org.springframework.util.ReflectionUtils;
import org.springframework.validation.BeanPropertyBindingResult;
import org.springframework.validation.FieldError;
import org.springframework.validation.ObjectError;
import org.springframework.validation.Validator;

/** Runs the check of a properties bean that implements {@link Validator}. */
final class OwnValidator {
  /** Bounds the comparison of objects that refer to each other. */
  private static final int MAX_DEPTH = 4;

  private OwnValidator() {}

  /**
   * Returns whether the bean has a validator that judges a scratch instance like the bean itself.
   * Until the bean exists, its validator may refuse valid values because other beans are missing.
   */
  static boolean appliesTo(Target target, ConfigurableListableBeanFactory beans) {
    if (!Validator.class.isAssignableFrom(target.type())
        || target.fromFactory()
        || !beans.containsSingleton(target.bean())
        || hasValuesOutsideEnvironment(beans)) {
      return false;
    }
    return !Defaults.isInitialized(target.type(), beans.getBeanDefinition(target.bean()))
        && (isConstructorBound(target, beans)
            || Stream.of(target.type().getDeclaredConstructors())
                .allMatch(constructor -> constructor.getParameterCount() == 0));
  }

  private static boolean isConstructorBound(Target target, ConfigurableListableBeanFactory beans) {
    return beans.getBeanDefinition(target.bean()).getAttribute(BindMethod.class.getName())
        == BindMethod.VALUE_OBJECT;
  }

  /** The real bean also reads the application's own configurer, which a copy does not. */
  private static boolean hasValuesOutsideEnvironment(ConfigurableListableBeanFactory beans) {
    var configurers =
        beans.getBeansOfType(PropertySourcesPlaceholderConfigurer.class, false, false).values();
    // Spring Boot ignores them if there are several, and one of those may never have run.
    return configurers.size() == 1
        && configurers.iterator().next().getAppliedPropertySources().stream()
            .filter(source -> !source.getName().equals(ENVIRONMENT_PROPERTIES_PROPERTY_SOURCE_NAME))
            .anyMatch(
                source -> !(source.getSource() instanceof Map<?, ?> values && values.isEmpty()));
  }

  /** Returns whether no other code has visibly given the bean state that its copy lacks. */
  static boolean isLike(Object bean, @Nullable Object copy) {
    return Objects.equals(outline(bean, MAX_DEPTH), outline(copy, MAX_DEPTH));
  }

  /** Returns a value to compare, because nested objects often have no {@code equals}. */
  private static @Nullable Object outline(@Nullable Object value, int depth) {
    if (value == null || value instanceof Comparable) {
      return value;
    }
    if (value instanceof Number) {
      return value.toString();
    }
    var parts = new ArrayList<@Nullable Object>();
    if (value instanceof Collection<?> items) {
      parts.addAll(items);
    } else if (value instanceof Map<?, ?> entries) {
      parts.addAll(entries.keySet());
      parts.addAll(entries.values());
    } else if (value.getClass().isArray()) {
      parts.addAll(Arrays.asList(ObjectUtils.toObjectArray(value)));
    } else {
      parts.add(value.getClass().getName());
      ReflectionUtils.doWithFields(
          value.getClass(),
          field -> parts.add(field.get(value)),
          field -> !Modifier.isStatic(field.getModifiers()) && field.trySetAccessible());
    }
    return depth == 0
        ? parts.size()
        : parts.stream().map(part -> outline(part, depth - 1)).toList();
  }

  /** Returns the errors, or none if the validator throws, because it may lack the bean's state. */
  static List<String> errors(
      Target target, @Nullable Object scratch, ConfigurableListableBeanFactory beans) {
    if (!(scratch instanceof Validator validator)) {
      return List.of();
    }
    var errors = new BeanPropertyBindingResult(scratch, target.prefix().toString());
    try {
      // Spring Boot does not ask a constructor-bound bean whether it supports its own class.
      if (isConstructorBound(target, beans) || validator.supports(target.type())) {
        validator.validate(scratch, errors);
      }
    } catch (RuntimeException noVerdict) {
      return List.of();
    }
    return errors.getAllErrors().stream().map(OwnValidator::describe).toList();
  }

  private static String describe(ObjectError error) {
    String field = error instanceof FieldError named ? "." + named.getField() : "";
    String why = Objects.toString(error.getDefaultMessage(), String.valueOf(error.getCode()));
    return SettingsCheck.invalid(error.getObjectName() + field, why);
  }
}
