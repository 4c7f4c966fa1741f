package io.holdfast.spring.internal.method;

import io.holdfast.spring.internal.store.SetupException;
import java.lang.reflect.Method;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.framework.Advised;
import org.springframework.aop.framework.AopProxyUtils;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.BeanFactoryAware;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.beans.factory.config.ConfigurableBeanFactory;
import org.springframework.beans.factory.config.SmartInstantiationAwareBeanPostProcessor;
import org.springframework.core.Ordered;

/**
 * Gives post-processors the proxy of a bean in a cycle. Spring passes them the target, which they
 * would schedule or register as a listener without Holdfast's advice.
 */
final class CycleProxies
    implements SmartInstantiationAwareBeanPostProcessor, Ordered, BeanFactoryAware {

  private record Exposed(Object proxy, Object target) {}

  /** By bean name. Only the thread that creates a bean uses its entry. */
  private final Map<String, Exposed> inCreation = new ConcurrentHashMap<>();

  private final BeanPostProcessor last = new RestoreTarget();
  private @Nullable ConfigurableBeanFactory beans;

  /** Injection would search by type, which can create factory beans before proxies exist. */
  @Override
  public void setBeanFactory(BeanFactory beans) {
    this.beans = (ConfigurableBeanFactory) beans;
  }

  /** Directly after the creator of proxies. */
  @Override
  public int getOrder() {
    return HIGHEST_PRECEDENCE + 1;
  }

  @Override
  public Object getEarlyBeanReference(Object bean, String name) {
    Object target = AopProxyUtils.getSingletonTarget(bean);
    if (target == null) {
      return bean;
    }
    var methods = new RegisteredMethods((Advised) bean, target.getClass());
    List<Method> annotated = methods.annotated();
    if (annotated.isEmpty()) {
      return bean;
    }
    List<String> obstacles = methods.obstacles();
    if (obstacles.isEmpty()) {
      inCreation.put(name, new Exposed(bean, target));
      Objects.requireNonNull(beans)
          .addBeanPostProcessor(last); // Adding it again moves it to the end.
    } else {
      throw new SetupException(
          "%s would run unprotected when it is scheduled or receives a message, because bean '%s' is in a cycle and %s."
              .formatted(annotated.get(0), name, String.join(", and ", obstacles)),
          "Move the method to a new bean that no other bean injects.");
    }
    return bean;
  }

  /** Some libraries initialize objects without a name. */
  @Override
  @SuppressWarnings("ReferenceEquality")
  public Object postProcessAfterInitialization(Object bean, @Nullable String name) {
    Exposed exposed = name == null ? null : inCreation.get(name);
    return exposed != null && exposed.target == bean ? exposed.proxy : bean;
  }

  /** Spring refuses a cycle unless the last post-processor returns the target. */
  private final class RestoreTarget implements BeanPostProcessor {
    @Override
    @SuppressWarnings("ReferenceEquality")
    public Object postProcessAfterInitialization(Object bean, @Nullable String name) {
      Exposed exposed = name == null ? null : inCreation.remove(name);
      return exposed != null && exposed.proxy == bean ? exposed.target : bean;
    }
  }
}
