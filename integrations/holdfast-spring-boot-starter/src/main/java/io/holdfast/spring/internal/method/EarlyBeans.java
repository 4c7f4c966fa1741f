package io.holdfast.spring.internal.method;

import io.holdfast.spring.internal.hold.Libraries;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.framework.Advised;
import org.springframework.aop.support.AopUtils;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.BeanFactoryAware;
import org.springframework.beans.factory.BeanFactoryInitializer;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.beans.factory.config.ConfigurableBeanFactory;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.core.Ordered;

/**
 * Applies Holdfast's unordered post-processors to the beans that are created before Spring
 * registers them, such as those that another post-processor or an advisor needs.
 */
final class EarlyBeans
    implements BeanPostProcessor,
        Ordered,
        BeanFactoryAware,
        BeanFactoryInitializer<ConfigurableListableBeanFactory> {
  private volatile List<BeanPostProcessor> processors = List.of();
  private @Nullable ConfigurableBeanFactory factory;

  /** Uses names, because a search by type can create factory beans before proxies exist. */
  @Override
  public void setBeanFactory(BeanFactory beans) {
    factory = (ConfigurableBeanFactory) beans;
    processors =
        Stream.of("holdfastTransactionAdvice", "holdfastAdviceOrder")
            .filter(beans::containsBean)
            .map(name -> beans.getBean(name, BeanPostProcessor.class))
            .toList();
  }

  /** Spring registers all ordered post-processors together with the creator of proxies. */
  @Override
  public int getOrder() {
    return LOWEST_PRECEDENCE;
  }

  @Override
  public Object postProcessAfterInitialization(Object bean, String name) {
    if (Libraries.TRANSACTIONS && bean instanceof Advised proxy) {
      MissedTransactions.addDeferred(proxy, Objects.requireNonNull(factory));
    }
    Object result = bean;
    for (BeanPostProcessor processor : processors) {
      result = Objects.requireNonNull(processor.postProcessAfterInitialization(result, name));
    }
    return result;
  }

  /** A later post-processor may have added advice, or a second proxy. */
  @Override
  public void initialize(ConfigurableListableBeanFactory beans) {
    for (String name : beans.getSingletonNames()) {
      Object bean = beans.getSingleton(name);
      if (AopUtils.isAopProxy(bean) && bean instanceof Advised proxy) {
        if (Libraries.TRANSACTIONS) {
          MissedTransactions.addTo(proxy, beans);
        }
        postProcessAfterInitialization(proxy, name);
      }
    }
    processors = List.of();
  }
}
