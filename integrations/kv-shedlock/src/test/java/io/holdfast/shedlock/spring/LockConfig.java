package io.holdfast.shedlock.spring;

import io.holdfast.kv.KeyValueStore;
import io.holdfast.shedlock.HoldfastLockProvider;
import net.javacrumbs.shedlock.core.LockProvider;
import net.javacrumbs.shedlock.spring.annotation.EnableSchedulerLock;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

@Configuration
@EnableSchedulerLock(defaultLockAtMostFor = "10m")
class LockConfig {
  @Bean
  LockProvider lockProvider(KeyValueStore store) {
    return HoldfastLockProvider.on(store);
  }
}
