package io.holdfast.spring.internal;

import io.holdfast.kv.KeyValueStore;
import io.holdfast.kv.internal.logging.Log;
import io.holdfast.locks.Locks;
import io.holdfast.shedlock.HoldfastLockProvider;
import io.holdfast.shedlock.ShedLockOptions;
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
import org.springframework.cloud.context.properties.ConfigurationPropertiesRebinder;
import org.springframework.cloud.context.scope.refresh.RefreshScope;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.event.EventListener;
import org.springframework.core.Ordered;
import org.springframework.core.annotation.Order;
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
        IntegrationProperties integrations) {
      var namespace = integrations.onFirstUse();
      var tasks = ShedLockOptions.DEFAULT.namespace(() -> namespace.get().name());
      return HoldfastLockProvider.on(
          StoreConfiguration.requireReal(store),
          defaults.options().bucket(properties.locks().bucket()),
          integrations.shedlockTakeoverAfterLease() ? tasks.takeoverAfterLease() : tasks);
    }
  }

  @Configuration(proxyBeanMethods = false)
  @ConditionalOnClass(LockRegistry.class)
  static class SpringIntegration {
    @Bean
    @ConditionalOnMissingBean(LockRegistry.class)
    MutexLockRegistry holdfastLockRegistry(Locks locks, IntegrationProperties integrations) {
      return new MutexLockRegistry(locks, integrations.onFirstUse());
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
            "Cannot rebind a bean after {} changed in bucket '{}'; it may keep its old values"
                + " until the setting is corrected",
            event.keys(),
            event.bucket(),
            e);
        context
            .getBeanProvider(ConfigurationPropertiesRebinder.class)
            .ifUnique(SpringCloud::rebindOthers);
      } finally {
        context.getBeanProvider(RefreshScope.class).ifAvailable(RefreshScope::refreshAll);
      }
    }

    /** Spring Cloud stops at the first bean that fails. */
    private static void rebindOthers(ConfigurationPropertiesRebinder rebinder) {
      if (rebinder.getErrors().isEmpty()) {
        return;
      }
      for (String bean : rebinder.getBeanNames()) {
        try {
          if (!rebinder.getErrors().containsKey(bean)) {
            rebinder.rebind(bean);
          }
        } catch (RuntimeException e) {
          log.error("Cannot rebind bean '{}'; it may keep its old values", bean, e);
        }
      }
    }
  }
}
