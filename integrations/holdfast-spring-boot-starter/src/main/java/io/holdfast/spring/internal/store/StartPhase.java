package io.holdfast.spring.internal.store;

import static org.springframework.context.support.AbstractApplicationContext.APPLICATION_EVENT_MULTICASTER_BEAN_NAME;

import java.util.stream.Stream;
import org.springframework.beans.factory.config.ConfigurableBeanFactory;

/** Tells whether Spring would fully configure a bean that is created now. */
public final class StartPhase {
  private StartPhase() {}

  public static boolean hasPostProcessors(ConfigurableBeanFactory beans) {
    // Spring adds this bean directly after it has registered all post-processors.
    String name = APPLICATION_EVENT_MULTICASTER_BEAN_NAME;
    return beans.containsSingleton(name)
        || Stream.of(beans.getAliases(name)).anyMatch(beans::containsSingleton);
  }
}
