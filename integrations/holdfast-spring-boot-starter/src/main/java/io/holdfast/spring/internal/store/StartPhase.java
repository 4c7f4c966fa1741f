package io.holdfast.spring.internal.store;

import static org.springframework.context.support.AbstractApplicationContext.APPLICATION_EVENT_MULTICASTER_BEAN_NAME;

import org.springframework.beans.factory.config.ConfigurableBeanFactory;

/** Tells whether Spring would fully configure a bean that is created now. */
public final class StartPhase {
  private StartPhase() {}

  public static boolean hasPostProcessors(ConfigurableBeanFactory beans) {
    // Spring adds this bean directly after it has registered all post-processors.
    return beans.containsSingleton(APPLICATION_EVENT_MULTICASTER_BEAN_NAME);
  }
}
