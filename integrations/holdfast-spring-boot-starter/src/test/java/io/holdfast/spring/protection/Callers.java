package io.holdfast.spring.protection;

import io.github.resilience4j.common.retry.configuration.CommonRetryConfigurationProperties.InstanceProperties;
import io.github.resilience4j.spring6.retry.configure.RetryConfiguration;
import io.github.resilience4j.spring6.retry.configure.RetryConfigurationProperties;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.List;
import javax.management.MBeanServerFactory;
import javax.management.ObjectName;
import org.mockito.Mockito;
import org.springframework.amqp.rabbit.annotation.EnableRabbit;
import org.springframework.amqp.rabbit.listener.RabbitListenerContainerFactory;
import org.springframework.beans.BeanWrapperImpl;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.cache.annotation.EnableCaching;
import org.springframework.cache.concurrent.ConcurrentMapCacheManager;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;
import org.springframework.context.event.ContextStartedEvent;
import org.springframework.core.task.SyncTaskExecutor;
import org.springframework.integration.channel.PublishSubscribeChannel;
import org.springframework.integration.config.EnableIntegration;
import org.springframework.jms.annotation.EnableJms;
import org.springframework.jms.config.JmsListenerContainerFactory;
import org.springframework.jmx.export.MBeanExporter;
import org.springframework.kafka.annotation.EnableKafka;
import org.springframework.kafka.config.KafkaListenerContainerFactory;
import org.springframework.messaging.MessageChannel;
import org.springframework.messaging.support.GenericMessage;
import org.springframework.retry.ExhaustedRetryException;
import org.springframework.retry.annotation.EnableRetry;
import org.springframework.scheduling.annotation.EnableAsync;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.config.ScheduledTaskHolder;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.support.TransactionTemplate;

/** The libraries that call {@link Work}. Listener containers are mocks, so no broker is needed. */
@EnableScheduling
@EnableCaching
@EnableJms
@EnableKafka
@EnableRabbit
@EnableIntegration
@EnableRetry
@Import({
  Database.class,
  Callers.Asynchronous.class,
  RetryConfiguration.class,
  ConcurrentMapCacheManager.class,
  SyncTaskExecutor.class
})
class Callers {
  private final List<Object> endpoints = new ArrayList<>();

  /** Optional, because it changes how Spring resolves a cycle. */
  @EnableAsync
  @ConditionalOnProperty("async")
  static class Asynchronous {}

  @Bean
  JmsListenerContainerFactory<?> jmsListenerContainerFactory() {
    return collecting(JmsListenerContainerFactory.class);
  }

  @Bean
  KafkaListenerContainerFactory<?> kafkaListenerContainerFactory() {
    return collecting(KafkaListenerContainerFactory.class);
  }

  @Bean
  RabbitListenerContainerFactory<?> rabbitListenerContainerFactory() {
    return collecting(RabbitListenerContainerFactory.class);
  }

  @Bean
  PublishSubscribeChannel orders() {
    return new PublishSubscribeChannel();
  }

  @Bean
  RetryConfigurationProperties retries() {
    var properties = new RetryConfigurationProperties();
    properties.getInstances().put("work", new InstanceProperties().setMaxAttempts(1));
    return properties;
  }

  private <T> T collecting(Class<T> factory) {
    return Mockito.mock(
        factory,
        call -> {
          if (call.getMethod().getName().equals("createListenerContainer")) {
            endpoints.add(call.getArgument(0));
          }
          return Mockito.RETURNS_MOCKS.answer(call);
        });
  }

  void callAll(ConfigurableApplicationContext context) throws Exception {
    var work = context.getBean("work", WorkMethods.class);
    work.direct();
    work.async();
    work.cached();
    work.resilience4j();
    for (Runnable failing : List.<Runnable>of(work::springRetry, work::failOver)) {
      try {
        failing.run();
      } catch (ArithmeticException | ExhaustedRetryException expected) {
        // Not every bean has a fallback, and Spring Retry finds no inherited recovery method.
      }
    }
    context
        .getBean(ScheduledTaskHolder.class)
        .getScheduledTasks()
        .forEach(each -> each.getTask().getRunnable().run());
    for (Object endpoint : endpoints) {
      var listener = new BeanWrapperImpl(endpoint);
      ((Method) listener.getPropertyValue("method"))
          .invoke(listener.getPropertyValue("bean"), "order");
    }
    context.getBean("orders", MessageChannel.class).send(new GenericMessage<>("order"));
    new TransactionTemplate(context.getBean(PlatformTransactionManager.class))
        .executeWithoutResult(status -> context.publishEvent(new WorkMethods.Placed()));
    context.publishEvent(new ContextStartedEvent(context));
    callThroughJmx(work);

    work.fenced();
    work.fencedMono().block();
    for (String fenced : List.of("fenced", "fencedMono")) {
      Work.CALLS.put(fenced, Database.fences(context).contains(fenced));
    }
  }

  private static void callThroughJmx(Object bean) throws Exception {
    var exporter = new MBeanExporter();
    var name = new ObjectName("shop:name=work");
    exporter.setServer(MBeanServerFactory.newMBeanServer());
    exporter.registerManagedResource(bean, name);
    exporter.getServer().invoke(name, "jmx", null, null);
  }
}
