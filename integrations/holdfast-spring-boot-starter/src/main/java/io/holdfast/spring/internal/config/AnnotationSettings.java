package io.holdfast.spring.internal.config;

import io.holdfast.config.internal.binding.SecretKeys;
import io.holdfast.kv.InvalidArgumentException;
import io.holdfast.spring.DistributedLock;
import io.holdfast.spring.Partitioned;
import io.holdfast.spring.internal.method.AnnotatedMethods;
import io.holdfast.spring.internal.method.LockDeclaration;
import io.holdfast.spring.internal.task.PartitionedSettings;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.springframework.aop.framework.AopProxyUtils;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.PropertySources;
import org.springframework.expression.ExpressionException;
import org.springframework.util.ClassUtils;

/**
 * Tries a bucket's values on the placeholders in Holdfast's own annotations. Used by one thread at
 * a time.
 */
final class AnnotationSettings {
  /**
   * An annotation with a placeholder.
   *
   * @param fixed the attributes that are read only at start-up
   * @param check throws if the attributes are invalid when resolved by its argument
   */
  record Use(String where, List<String> fixed, Consumer<UnaryOperator<String>> check) {}

  private final ConfigurableListableBeanFactory beans;
  private final ConfigurableEnvironment environment;
  private final Map<Class<?>, List<Use>> byClass = new HashMap<>();
  private final Set<Use> uses = new LinkedHashSet<>();

  AnnotationSettings(ConfigurableApplicationContext context) {
    this.beans = context.getBeanFactory();
    this.environment = context.getEnvironment();
    for (String name : beans.getBeanDefinitionNames()) {
      Class<?> type =
          beans.getBeanDefinition(name).isAbstract() ? null : beans.getType(name, false);
      if (type != null) {
        add(type);
      }
    }
  }

  /** Also searches the existing beans, because a definition may name only an interface. */
  Set<Use> uses() {
    for (String name : beans.getSingletonNames()) {
      Object bean = beans.getSingleton(name);
      if (bean != null) {
        add(AopProxyUtils.ultimateTargetClass(bean));
      }
    }
    return uses;
  }

  private void add(Class<?> type) {
    uses.addAll(byClass.computeIfAbsent(ClassUtils.getUserClass(type), AnnotationSettings::in));
  }

  private static List<Use> in(Class<?> type) {
    var found = new ArrayList<Use>();
    for (Method method : AnnotatedMethods.methodsOf(type)) {
      var lock = AnnotatedElementUtils.findMergedAnnotation(method, DistributedLock.class);
      if (lock != null
          && anyPlaceholder(lock.name(), lock.timeout(), lock.atLeast(), lock.atMost())) {
        found.add(
            new Use(
                where("@DistributedLock", type, method),
                List.of(lock.name()),
                resolver -> LockDeclaration.checkSettings(method, lock, resolver)));
      }
      var work = AnnotatedElementUtils.findMergedAnnotation(method, Partitioned.class);
      if (work != null
          && anyPlaceholder(
              work.set(),
              work.partitions(),
              work.refresh(),
              work.idlePause(),
              work.gracePeriod())) {
        found.add(
            new Use(
                where("@Partitioned", type, method),
                List.of(work.set(), work.idlePause(), work.gracePeriod()),
                resolver -> PartitionedSettings.of(work, resolver)));
      }
    }
    return found;
  }

  private static String where(String annotation, Class<?> type, Method method) {
    return annotation + " on " + type.getSimpleName() + "." + method.getName();
  }

  private static boolean anyPlaceholder(String... attributes) {
    return Stream.of(attributes).anyMatch(ResolvedText::hasPlaceholder);
  }

  /**
   * Returns a reason for each key of an annotation that would be invalid. Other annotations are not
   * the bucket's fault.
   */
  Map<String, String> problems(BucketImport imported, Settings values) {
    var problems = new TreeMap<String, String>();
    if (uses().isEmpty()) {
      return problems;
    }
    Settings inUse = imported.values(environment);
    PropertySources sources = imported.trial.with(environment, values).stable();
    for (Use use : uses) {
      var read = new ArrayList<ResolvedText>();
      try {
        use.check.accept(text -> resolve(text, sources, inUse, values, read));
      } catch (IllegalArgumentException
          | ArithmeticException
          | ExpressionException
          | InvalidArgumentException e) {
        String why =
            SecretKeys.mask(use.where + ": " + e.getMessage(), Placeholders.secrets(sources));
        suspects(read, inUse, values)
            .forEach(key -> problems.putIfAbsent(key, SettingsCheck.invalid(key, why)));
      }
    }
    return problems;
  }

  private String resolve(
      String text,
      PropertySources sources,
      Settings inUse,
      Settings values,
      List<ResolvedText> read) {
    var resolved = ResolvedText.of(text, sources);
    read.add(resolved);
    if (!ResolvedText.hasPlaceholder(resolved.value())) {
      return resolved.value();
    }
    if (!resolved.among(inUse.revaluedIn(values)).isEmpty()) {
      throw new IllegalArgumentException("a placeholder in '" + text + "' has no value");
    }
    // A random value, or one that only the application's placeholder configurer has.
    return Objects.requireNonNull(beans.resolveEmbeddedValue(text));
  }

  /**
   * Returns the keys to blame. A check stops at the invalid attribute, so the search begins with
   * the text that was read last. It prefers changed keys, of which there are none at start-up.
   */
  private static Collection<String> suspects(
      List<ResolvedText> read, Settings inUse, Settings values) {
    List<String> changed = inUse.revaluedIn(values);
    return Stream.<Collection<String>>concat(
            read.reversed().stream().map(text -> text.among(changed)),
            read.reversed().stream()
                .map(text ->
                    ResolvedText.hasPlaceholder(text.value())
                        ? text.names()
                        : text.among(values.keySet())))
        .filter(keys -> !keys.isEmpty())
        .findFirst()
        .orElse(List.of());
  }
}
