package io.holdfast.spring.internal.method;

import io.holdfast.spring.DistributedLock;
import io.holdfast.spring.LeaderOnly;
import io.holdfast.spring.internal.store.SetupException;
import java.lang.reflect.Method;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.framework.Advised;
import org.springframework.aop.framework.AopProxyUtils;
import org.springframework.aop.support.AopUtils;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.beans.factory.InitializingBean;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.support.AbstractBeanDefinition;
import org.springframework.context.ApplicationListener;
import org.springframework.context.SmartLifecycle;
import org.springframework.context.event.ContextRefreshedEvent;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.core.annotation.MergedAnnotations;
import org.springframework.util.ClassUtils;
import org.springframework.util.ObjectUtils;

/** Refuses an annotated method that Spring or a library would call without Holdfast's advice. */
final class BypassedMethods {
  /** The beans of test frameworks that replace other beans with objects that get no proxy. */
  private static final Pattern TEST_OVERRIDES =
      Pattern.compile(
          "(org\\.springframework\\.test\\.context\\.bean\\.override|com\\.ninjasquad\\.springmockk|org\\.spockframework)\\..*");

  private final ConfigurableListableBeanFactory beans;

  BypassedMethods(ConfigurableListableBeanFactory beans) {
    this.beans = beans;
  }

  void check(String name, Class<?> type, Method method) {
    if (!needsAdvice(method)) {
      return;
    }
    if (isCallback(name, type, method)) {
      throw new SetupException(
          "%s would run unprotected when Spring initializes, stops or destroys bean '%s', because that call bypasses the proxy."
              .formatted(method, name),
          callbackRemedy(method));
    } else if (lacksAdvice(beans.getSingleton(name), type)) {
      throw new SetupException(
          "%s would run unprotected, because bean '%s' has no proxy with Holdfast's advice."
              .formatted(method, name),
          "Move the method to a new @Component in a context with Holdfast's auto-configuration, and inject that with @Lazy.");
    } else if (wasAbandoned(name)) {
      throw new SetupException(
          "%s would run unprotected, because Spring has abandoned the creation of bean '%s' in a cycle."
              .formatted(method, name),
          "Break the cycle with @Lazy.");
    } else if (AopUtils.isJdkDynamicProxy(beans.getSingleton(name)) && isFallback(type, method)) {
      throw new SetupException(
          method
              + " would run unprotected as a fallback, because Resilience4j bypasses a JDK proxy.",
          "Set spring.aop.proxy-target-class=true.");
    }
  }

  /** The fallback of a method that has an annotation itself runs under that method's hold. */
  private static boolean isFallback(Class<?> type, Method method) {
    return AnnotatedMethods.methodsOf(type).stream()
        .filter(failing -> !needsAdvice(failing))
        .flatMap(failing -> MergedAnnotations.from(failing).stream())
        .filter(each -> each.getType().getName().startsWith("io.github.resilience4j."))
        .anyMatch(
            each -> each.getValue("fallbackMethod").filter(method.getName()::equals).isPresent());
  }

  /** Spring creates such a bean again at its first use, but without the advisors. */
  private boolean wasAbandoned(String name) {
    if (beans.containsSingleton(name) || !beans.containsBeanDefinition(name)) {
      return false;
    }
    var definition = beans.getMergedBeanDefinition(name);
    return definition.isSingleton() && !definition.isLazyInit();
  }

  /** No instance leads while its beans are initialized or destroyed. */
  static String callbackRemedy(Method method) {
    return AnnotatedElementUtils.hasAnnotation(method, LeaderOnly.class)
        ? "Do the work in a listener for LeadershipEvent.Granted or LeadershipEvent.Revoked."
        : "Move the work and its annotation to another bean, and call that from this method.";
  }

  /** A partition's worker holds the partition itself. */
  private static boolean needsAdvice(Method method) {
    return AnnotatedElementUtils.hasAnnotation(method, DistributedLock.class)
        || AnnotatedElementUtils.hasAnnotation(method, LeaderOnly.class)
        || InsideAdvice.isFenced(method);
  }

  private boolean isCallback(String name, Class<?> type, Method method) {
    if (method.getParameterCount() > 0
        || !beans.containsBeanDefinition(name)
        || beans.isFactoryBean(name)
        || !(beans.getMergedBeanDefinition(name) instanceof AbstractBeanDefinition definition)) {
      return false;
    }
    String called = method.getName();
    return ObjectUtils.containsElement(definition.getInitMethodNames(), called)
        || (called.equals("afterPropertiesSet") && InitializingBean.class.isAssignableFrom(type))
        || (!definition.isPrototype() && isCalledAtShutdown(called, type, definition));
  }

  private static boolean isCalledAtShutdown(
      String method, Class<?> type, AbstractBeanDefinition definition) {
    String declared = definition.getDestroyMethodName();
    boolean disposable = DisposableBean.class.isAssignableFrom(type);
    boolean inferred =
        !disposable
            && (declared == null
                ? AutoCloseable.class.isAssignableFrom(type)
                : declared.equals(AbstractBeanDefinition.INFER_METHOD));
    return ObjectUtils.containsElement(definition.getDestroyMethodNames(), method)
        || switch (method) {
          case "destroy" -> disposable;
          case "close" -> inferred && ClassUtils.hasMethod(type, "close");
          case "shutdown" ->
              inferred
                  && ClassUtils.hasMethod(type, "shutdown")
                  && !ClassUtils.hasMethod(type, "close");
          // The default stop(Runnable) calls it on the target.
          case "stop" ->
              SmartLifecycle.class.isAssignableFrom(type)
                  && ClassUtils.getMethod(type, "stop", Runnable.class).isDefault();
          default -> false;
        };
  }

  /** Returns false if unsure, as for a bean that is not created yet or is hidden in a wrapper. */
  private boolean lacksAdvice(@Nullable Object bean, Class<?> type) {
    if (!AopUtils.isAopProxy(bean)) {
      return bean != null && type.isInstance(bean) && !mayBeMock(bean);
    }
    return bean instanceof Advised proxy
        && Stream.of(proxy.getAdvisors())
            .noneMatch(each -> each.getAdvice() instanceof InsideAdvice)
        && lacksAdvice(AopProxyUtils.getSingletonTarget(proxy), type);
  }

  private boolean mayBeMock(Object bean) {
    if (Stream.of(beans.getBeanDefinitionNames()).anyMatch(TEST_OVERRIDES.asMatchPredicate())) {
      return true;
    }
    try {
      Method details =
          ClassUtils.forName("org.mockito.Mockito", beans.getBeanClassLoader())
              .getMethod("mockingDetails", Object.class);
      return (boolean)
          details.getReturnType().getMethod("isMock").invoke(details.invoke(null, bean));
    } catch (ReflectiveOperationException | LinkageError noMockito) {
      return false;
    }
  }

  /**
   * Checks the child contexts that lack the auto-configuration, whose events reach their parent.
   */
  static final class InChildContexts implements ApplicationListener<ContextRefreshedEvent> {
    @Override
    public void onApplicationEvent(ContextRefreshedEvent event) {
      if (event.getApplicationContext().getAutowireCapableBeanFactory()
              instanceof ConfigurableListableBeanFactory child
          && !child.containsLocalBean("holdfastAnnotatedMethods")) {
        var bypassed = new BypassedMethods(child);
        for (String name : child.getSingletonNames()) {
          Object bean = child.getSingleton(name);
          if (bean != null) {
            Class<?> type = ClassUtils.getUserClass(bean);
            AnnotatedMethods.methodsOf(type).forEach(method -> bypassed.check(name, type, method));
          }
        }
      }
    }
  }
}
