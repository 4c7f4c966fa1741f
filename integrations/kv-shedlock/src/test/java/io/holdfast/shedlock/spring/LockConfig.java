package io.holdfast.shedlock.spring;

import io.holdfast.kv.KeyValueStore;
import io.holdfast.shedlock.HoldfastLockProvider;
import java.time.Duration;
import net.javacrumbs.shedlock.spring.annotation.EnableSchedulerLock;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

@Configuration
@EnableSchedulerLock(defaultLockAtMostFor = "10m")
class LockConfig {
  @Bean
  HoldfastLockProvider lockProvider(KeyValueStore store) {
    return HoldfastLockProvider.on(store);
  }

  @Bean
  DisposableBean lockDrain(HoldfastLockProvider provider) {
    return () -> provider.drain(Duration.ofSeconds(20));
  }
}
