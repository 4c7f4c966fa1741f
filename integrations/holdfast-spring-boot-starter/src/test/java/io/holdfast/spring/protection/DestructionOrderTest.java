package io.holdfast.spring.protection;

import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.election.Elections;
import io.holdfast.kv.KeyValueStore;
import io.holdfast.locks.Locks;
import io.holdfast.spring.Applications;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import net.javacrumbs.shedlock.core.LockConfiguration;
import net.javacrumbs.shedlock.core.LockProvider;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.mockito.Mockito;
import org.springframework.beans.factory.BeanCreationException;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.beans.factory.InitializingBean;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;
import org.springframework.context.annotation.Lazy;

/** Closing the ShedLock provider late must not disturb the application's beans. */
@Timeout(60)
@Tag("extended")
class DestructionOrderTest {
  static class Sink implements DisposableBean {
    boolean closed;

    @Override
    public void destroy() {
      closed = true;
    }
  }

  /** Is instantiated before its sink, but completed after it. */
  static class Buffer implements InitializingBean, DisposableBean {
    private final ObjectProvider<Sink> sinks;
    private Sink sink;
    boolean flushed;

    Buffer(ObjectProvider<Sink> sinks) {
      this.sinks = sinks;
    }

    @Override
    public void afterPropertiesSet() {
      sink = sinks.getObject();
    }

    @Override
    public void destroy() {
      flushed = !sink.closed;
    }
  }

  @Import({Buffer.class, Sink.class})
  static class EarlyBuffer {
    @Bean
    ExecutorService pool() {
      return Executors.newSingleThreadExecutor();
    }

    @Bean
    BeanPostProcessor processor(ExecutorService pool, Buffer buffer) {
      return new BeanPostProcessor() {};
    }
  }

  @Test
  void shouldDestroyABeanBeforeOneThatItLookedUp() {
    var context =
        Applications.start(
            EarlyBuffer.class, Applications.MEMORY, "spring.main.allow-circular-references=true");
    var buffer = context.getBean(Buffer.class);
    context.close();
    assertTrue(buffer.flushed);
  }

  static class LazyUser implements DisposableBean {
    final LockProvider provider;
    private final Locks locks;
    boolean locked;

    LazyUser(@Lazy LockProvider provider, Locks locks) {
      this.provider = provider;
      this.locks = locks;
    }

    @Override
    public void destroy() throws Exception {
      try (var held = locks.mutex("journal").tryAcquire().orElseThrow()) {
        locked = held.held();
      }
    }
  }

  @Import(LazyUser.class)
  static class EarlyLazyUser {
    @Bean
    BeanPostProcessor processor(LazyUser user) {
      return new BeanPostProcessor() {};
    }
  }

  @Test
  void shouldDrainTheLocksAfterABeanThatInjectsTheProviderLazily() {
    var context =
        Applications.start(EarlyLazyUser.class, Applications.MEMORY, Applications.NO_PREFIX);
    var user = context.getBean(LazyUser.class);
    var task = new LockConfiguration(Instant.now(), "billing", Duration.ofHours(1), Duration.ZERO);
    user.provider.lock(task).orElseThrow().unlock();
    context.close();
    assertTrue(user.locked);
  }

  static class Mocks {
    @Bean
    KeyValueStore store() {
      return Mockito.mock(KeyValueStore.class);
    }

    @Bean
    Locks locks() {
      return Mockito.mock(Locks.class);
    }

    @Bean
    Elections elections() {
      return Mockito.mock(Elections.class);
    }
  }

  @Test
  void shouldFailOnlyWhenALazyProviderIsUsed() {
    try (var context = Applications.start(Mocks.class, "spring.main.lazy-initialization=true")) {
      assertThrows(BeanCreationException.class, () -> context.getBean(LockProvider.class));
    }
  }
}
