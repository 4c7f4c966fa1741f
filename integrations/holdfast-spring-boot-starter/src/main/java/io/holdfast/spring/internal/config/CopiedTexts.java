package io.holdfast.spring.internal.config;

import io.holdfast.spring.internal.method.AnnotatedMethods;
import java.lang.reflect.AnnotatedElement;
import java.lang.reflect.Executable;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.springframework.aop.framework.AopProxyUtils;
import org.springframework.beans.factory.ObjectFactory;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.support.RootBeanDefinition;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.core.annotation.MergedAnnotations;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.scheduling.annotation.ScheduledAnnotationBeanPostProcessor;
import org.springframework.scheduling.annotation.Schedules;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

/** Collects the texts with placeholders that Spring resolves only once for a singleton. */
final class CopiedTexts {
  /**
   * An attribute of an annotation.
   *
   * @param where the annotation and its place, for the log
   * @param isReplaced whether the application has replaced the copy itself
   */
  record Text(String where, String text, BooleanSupplier isReplaced) {}

  private final String bean;
  private final List<Text> found = new ArrayList<>();

  private CopiedTexts(String bean) {
    this.bean = bean;
  }

  static List<Text> of(AnnotationSettings.Use use) {
    return use.fixed().stream()
        .filter(ResolvedText::hasPlaceholder)
        .map(text -> new Text(use.where(), text, () -> false))
        .toList();
  }

  /** A bean of another scope, such as the refresh scope, is no singleton, and is created again. */
  static List<Text> ofBean(ConfigurableListableBeanFactory beans, String name) {
    Object instance = beans.getSingleton(name);
    if (instance == null || !beans.containsBeanDefinition(name)) {
      return List.of();
    }
    var texts = new CopiedTexts(name);
    Object target = unwrapped(instance);
    Class<?> type = ClassUtils.getUserClass(target);
    try {
      Method factory =
          beans.getMergedBeanDefinition(name) instanceof RootBeanDefinition definition
              ? definition.getResolvedFactoryMethod()
              : null;
      if (factory != null) {
        texts.addParameters(factory);
      } else {
        Stream.of(type.getDeclaredConstructors()).forEach(texts::addParameters);
      }
      ReflectionUtils.doWithFields(type, field -> texts.addField(field, target));
    } catch (IllegalStateException | LinkageError unresolvable) {
      // A library bean whose signatures name optional dependencies.
    }
    for (Method method : AnnotatedMethods.methodsOf(type)) {
      texts.addSetter(method);
      texts.addSchedules(method, beans);
    }
    return texts.found;
  }

  private static Object unwrapped(Object bean) {
    Object target = AopProxyUtils.getSingletonTarget(bean);
    return target == null ? bean : unwrapped(target);
  }

  /** Spring resolves the parameters of other methods, such as a controller's, at each call. */
  private void addSetter(Method method) {
    if (!Stream.of(method.getParameterTypes()).allMatch(CopiedTexts::isProvider)) {
      addValue(method, () -> false);
    }
    var annotations = MergedAnnotations.from(method);
    if (annotations.isPresent(Autowired.class) || annotations.isPresent("jakarta.inject.Inject")) {
      addParameters(method);
    }
  }

  private void addParameters(Executable injected) {
    Stream.of(injected.getParameters())
        .filter(parameter -> !isProvider(parameter.getType()))
        .forEach(parameter -> addValue(parameter, () -> false));
  }

  /** Spring resolves the value of a provider at each call. */
  private static boolean isProvider(Class<?> type) {
    return ObjectFactory.class.isAssignableFrom(type)
        || type.getName().equals("jakarta.inject.Provider");
  }

  /** A listener for {@code ConfigChangedEvent} may keep a field current. */
  private void addField(Field field, Object target) {
    if (isProvider(field.getType()) || !AnnotatedElementUtils.hasAnnotation(field, Value.class)) {
      return;
    }
    if (!field.trySetAccessible()) {
      addValue(field, () -> false);
      return;
    }
    Object first = ReflectionUtils.getField(field, target);
    addValue(field, () -> !Objects.equals(first, ReflectionUtils.getField(field, target)));
  }

  private void addValue(AnnotatedElement element, BooleanSupplier isReplaced) {
    Value value = AnnotatedElementUtils.getMergedAnnotation(element, Value.class);
    if (value != null) {
      add("@Value", value.value(), isReplaced);
    }
  }

  private void addSchedules(Method method, ConfigurableListableBeanFactory beans) {
    Set<Scheduled> schedules =
        AnnotatedElementUtils.getMergedRepeatableAnnotations(
            method, Scheduled.class, Schedules.class);
    if (schedules.isEmpty()
        || beans.getBeanNamesForType(ScheduledAnnotationBeanPostProcessor.class, false, false)
                .length
            == 0) {
      return;
    }
    for (Scheduled each : schedules) {
      Stream.of(
              each.cron(),
              each.zone(),
              each.fixedRateString(),
              each.fixedDelayString(),
              each.initialDelayString())
          .forEach(text -> add("@Scheduled", text, () -> false));
    }
  }

  private void add(String annotation, String text, BooleanSupplier isReplaced) {
    if (ResolvedText.hasPlaceholder(text)) {
      found.add(new Text(annotation + " in bean '" + bean + "'", text, isReplaced));
    }
  }
}
