package io.holdfast.spring.internal.store;

import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.composite.CompositeMeterRegistry;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.BeanFactoryAware;
import org.springframework.beans.factory.BeanFactoryInitializer;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.beans.factory.config.ConfigurableBeanFactory;
import org.springframework.context.support.AbstractApplicationContext;

/**
 * Finds the application's meter registry. If an early annotated call created it before Spring
 * Boot's post-processor, it would lack the JVM's meters. Used only while beans are created.
 */
public final class ApplicationMeters
    implements BeanFactoryAware, BeanFactoryInitializer<ListableBeanFactory> {
  private @Nullable ConfigurableBeanFactory beans;
  private @Nullable CompositeMeterRegistry early;

  /** A factory post-processor can need this bean before Spring injects constructors. */
  @Override
  public void setBeanFactory(BeanFactory beans) {
    this.beans = (ConfigurableBeanFactory) beans;
  }

  /** Spring adds this bean directly after it has registered all post-processors. */
  public static boolean hasPostProcessors(ConfigurableBeanFactory beans) {
    return beans.containsSingleton(
        AbstractApplicationContext.APPLICATION_EVENT_MULTICASTER_BEAN_NAME);
  }

  /** Returns the registry, or one that will forward to it. */
  public Optional<MeterRegistry> registry() {
    if (hasPostProcessors(Objects.requireNonNull(beans))) {
      return Optional.ofNullable(beans.getBeanProvider(MeterRegistry.class).getIfUnique());
    }
    if (early == null) {
      early = new CompositeMeterRegistry();
    }
    return Optional.of(early);
  }

  @Override
  public void initialize(ListableBeanFactory factory) {
    if (early != null) {
      factory.getBeanProvider(MeterRegistry.class).ifUnique(early::add);
    }
  }
}
