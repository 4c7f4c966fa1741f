package io.holdfast.spring.internal.config;

import io.holdfast.spring.internal.config.SettingsCheck.Target;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.context.properties.bind.BindMethod;
import org.springframework.util.ReflectionUtils;
import org.springframework.validation.BeanPropertyBindingResult;
import org.springframework.validation.FieldError;
import org.springframework.validation.ObjectError;
import org.springframework.validation.Validator;

/** Runs the check of a properties bean that implements {@link Validator}. */
final class OwnValidator {
  private OwnValidator() {}

  /**
   * Returns whether the bean has a validator that judges a scratch instance like the bean itself.
   * Until the bean exists, its validator may refuse valid values because other beans are missing.
   */
  static boolean appliesTo(Target target, ConfigurableListableBeanFactory beans) {
    if (!Validator.class.isAssignableFrom(target.type())
        || target.fromFactory()
        || !beans.containsSingleton(target.bean())) {
      return false;
    }
    var definition = beans.getBeanDefinition(target.bean());
    return !Defaults.isInitialized(target.type(), definition)
        && (definition.getAttribute(BindMethod.class.getName()) == BindMethod.VALUE_OBJECT
            || Stream.of(target.type().getDeclaredConstructors())
                .allMatch(constructor -> constructor.getParameterCount() == 0));
  }

  /** Returns whether no other code has visibly given the bean state that its copy lacks. */
  static boolean isLike(Object bean, @Nullable Object copy) {
    if (copy == null || copy.getClass() != bean.getClass()) {
      return false;
    }
    var fields = new ArrayList<Field>();
    ReflectionUtils.doWithFields(
        bean.getClass(), fields::add, field -> !Modifier.isStatic(field.getModifiers()));
    return fields.stream()
        .allMatch(
            field ->
                field.trySetAccessible()
                    && Objects.equals(outline(field, bean), outline(field, copy)));
  }

  /** Nested objects and the elements of collections often have no {@code equals}. */
  private static @Nullable Object outline(Field field, Object owner) {
    Object value = ReflectionUtils.getField(field, owner);
    if (value instanceof Collection<?> items) {
      return items.size();
    }
    if (value instanceof Map<?, ?> entries) {
      return entries.size();
    }
    return value == null || value instanceof Comparable ? value : value.getClass();
  }

  /** Returns the errors, or none if the validator throws, because it may lack the bean's state. */
  static List<String> errors(Target target, @Nullable Object scratch) {
    if (!(scratch instanceof Validator validator)) {
      return List.of();
    }
    var errors = new BeanPropertyBindingResult(scratch, target.prefix().toString());
    try {
      if (validator.supports(target.type())) {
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
