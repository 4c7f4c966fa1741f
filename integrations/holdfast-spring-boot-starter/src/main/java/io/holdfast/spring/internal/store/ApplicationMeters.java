package io.holdfast.spring.internal.store;

import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.composite.CompositeMeterRegistry;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.BeanFactoryInitializer;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.beans.factory.config.ConfigurableBeanFactory;
import org.springframework.context.support.AbstractApplicationContext;

/**
 * Finds the application's meter registry. If an early annotated call created it before Spring
 * Boot's post-processor, it would lack the JVM's meters. Used only while beans are created.
 */
public final class ApplicationMeters implements BeanFactoryInitializer<ListableBeanFactory> {
  private final ConfigurableBeanFactory beans;
  private @Nullable CompositeMeterRegistry early;

  ApplicationMeters(ConfigurableBeanFactory beans) {
    this.beans = beans;
  }

  /** Spring adds this bean directly after it has registered all post-processors. */
  public static boolean hasPostProcessors(ConfigurableBeanFactory beans) {
    return beans.containsSingleton(
        AbstractApplicationContext.APPLICATION_EVENT_MULTICASTER_BEAN_NAME);
  }

  /** Returns the registry, or one that will forward to it. */
  public Optional<MeterRegistry> registry() {
    if (hasPostProcessors(beans)) {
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
      beans.getBeanProvider(MeterRegistry.class).ifUnique(early::add);
    }
  }
}
