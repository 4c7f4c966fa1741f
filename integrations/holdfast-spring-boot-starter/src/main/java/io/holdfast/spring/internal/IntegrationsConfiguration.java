package io.holdfast.spring.internal;

import io.holdfast.kv.KeyValueStore;
import io.holdfast.kv.internal.logging.Log;
import io.holdfast.locks.Locks;
import io.holdfast.locks.internal.namespace.NameCollisions;
import io.holdfast.shedlock.HoldfastLockProvider;
import io.holdfast.spring.ConfigChangedEvent;
import io.holdfast.spring.internal.health.HoldfastEndpoint;
import io.holdfast.spring.internal.method.ActiveHolds;
import io.holdfast.spring.internal.method.ApplicationLeader;
import io.holdfast.spring.internal.registry.MutexLockRegistry;
import io.holdfast.spring.internal.store.HoldfastProperties;
import io.holdfast.spring.internal.store.StoreConfiguration;
import net.javacrumbs.shedlock.core.LockProvider;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.actuate.endpoint.annotation.Endpoint;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.cloud.context.environment.EnvironmentChangeEvent;
import org.springframework.cloud.context.scope.refresh.RefreshScope;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.event.EventListener;
import org.springframework.core.Ordered;
import org.springframework.core.annotation.Order;
import org.springframework.core.env.Environment;
import org.springframework.integration.support.locks.LockRegistry;

/** Connects Holdfast to the libraries that are on the class path. */
@Configuration(proxyBeanMethods = false)
class IntegrationsConfiguration {
  @Configuration(proxyBeanMethods = false)
  @ConditionalOnClass(Endpoint.class)
  static class Actuator {
    @Bean
    HoldfastEndpoint holdfastEndpoint(
        ActiveHolds holds, ApplicationLeader leader, ConfigurableListableBeanFactory beans) {
      return new HoldfastEndpoint(holds, leader, beans);
    }
  }

  @Configuration(proxyBeanMethods = false)
  @ConditionalOnClass(LockProvider.class)
  static class ShedLock {
    @Bean
    @ConditionalOnMissingBean(LockProvider.class)
    HoldfastLockProvider holdfastLockProvider(
        KeyValueStore store,
        HoldfastAutoConfiguration.Defaults defaults,
        HoldfastProperties properties,
        IntegrationProperties integrations,
        Environment environment) {
      var options = defaults.options().bucket(properties.locks().bucket());
      return HoldfastLockProvider.on(
          StoreConfiguration.requireReal(store),
          integrations.detectingCollisions(options, environment),
          integrations.names().name());
    }
  }

  @Configuration(proxyBeanMethods = false)
  @ConditionalOnClass(LockRegistry.class)
  static class SpringIntegration {
    @Bean
    @ConditionalOnMissingBean(LockRegistry.class)
    MutexLockRegistry holdfastLockRegistry(
        Locks locks,
        KeyValueStore store,
        HoldfastAutoConfiguration.Defaults defaults,
        HoldfastProperties properties,
        IntegrationProperties integrations,
        Environment environment) {
      var options = defaults.options().bucket(properties.locks().bucket());
      var collisions =
          new NameCollisions(store, integrations.detectingCollisions(options, environment));
      return new MutexLockRegistry(locks, integrations.names(), collisions, defaults.scheduler());
    }
  }

  @Configuration(proxyBeanMethods = false)
  @ConditionalOnClass(RefreshScope.class)
  static class SpringCloud {
    private static final Log log = Log.of(SpringCloud.class);

    private final ApplicationContext context;

    SpringCloud(ApplicationContext context) {
      this.context = context;
    }

    /** Runs first, so that the application's listeners see refreshed beans. */
    @EventListener
    @Order(Ordered.HIGHEST_PRECEDENCE)
    void refresh(ConfigChangedEvent event) {
      try {
        context.publishEvent(new EnvironmentChangeEvent(context, event.keys()));
      } catch (RuntimeException e) {
        // Throwing would keep the event from the application's listeners.
        log.error(
            "Cannot rebind beans after {} changed in bucket '{}'; some may keep their old values"
                + " until the setting is corrected",
            event.keys(),
            event.bucket(),
            e);
      } finally {
        context.getBeanProvider(RefreshScope.class).ifAvailable(RefreshScope::refreshAll);
      }
    }
  }
}
