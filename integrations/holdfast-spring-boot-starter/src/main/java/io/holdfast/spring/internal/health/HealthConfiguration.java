package io.holdfast.spring.internal.health;

import io.holdfast.kv.KeyValueStore;
import io.holdfast.locks.Locks;
import io.holdfast.spring.internal.config.LiveConfig;
import io.holdfast.spring.internal.method.ApplicationLeader;
import io.holdfast.spring.internal.store.HoldfastProperties;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnExpression;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.health.contributor.Health;
import org.springframework.boot.health.contributor.HealthIndicator;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

/** Registers the indicator under either health API, which moved in Spring Boot 4. */
@Configuration(proxyBeanMethods = false)
@ConditionalOnExpression(
    "${management.health.holdfast.enabled:${management.health.defaults.enabled:true}}")
public class HealthConfiguration {
  @Bean
  StoreHealth holdfastStoreHealth(
      KeyValueStore store,
      HoldfastProperties properties,
      Locks locks,
      ApplicationLeader leader,
      LiveConfig config) {
    return new StoreHealth(store, properties.locks().bucket(), locks, leader, config);
  }

  @Configuration(proxyBeanMethods = false)
  @ConditionalOnClass(org.springframework.boot.actuate.health.HealthIndicator.class)
  static class Boot3 {
    @Bean
    @ConditionalOnMissingBean(name = "holdfastHealthIndicator")
    org.springframework.boot.actuate.health.HealthIndicator holdfastHealthIndicator(
        StoreHealth health) {
      return () -> {
        var report = health.check();
        return org.springframework.boot.actuate.health.Health.status(report.status())
            .withDetails(report.details())
            .build();
      };
    }
  }

  @Configuration(proxyBeanMethods = false)
  @ConditionalOnClass(HealthIndicator.class)
  static class Boot4 {
    @Bean
    @ConditionalOnMissingBean(name = "holdfastHealthIndicator")
    HealthIndicator holdfastHealthIndicator(StoreHealth health) {
      return () -> {
        var report = health.check();
        return Health.status(report.status()).withDetails(report.details()).build();
      };
    }
  }
}
