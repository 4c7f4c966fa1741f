package io.holdfast.spring;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.holdfast.kv.KeyValueStore;
import io.holdfast.kv.time.ThreadScheduler;
import io.holdfast.locks.Locks;
import io.holdfast.locks.LocksOptions;
import io.holdfast.simulation.support.ForwardingScheduler;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;
import org.springframework.jdbc.datasource.DataSourceTransactionManager;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.transaction.annotation.EnableTransactionManagement;
import org.springframework.transaction.annotation.Transactional;

@Timeout(60)
@Tag("extended")
class ClockStepTest {
  /** Real time with a wall clock that steps an hour at a time. */
  static final class SteppedTime extends ForwardingScheduler implements AutoCloseable {
    private final ThreadScheduler threads;
    private final AtomicInteger hours = new AtomicInteger();

    SteppedTime() {
      this(ThreadScheduler.create("stepped"));
    }

    private SteppedTime(ThreadScheduler threads) {
      super(threads);
      this.threads = threads;
    }

    @Override
    public Instant wallTime() {
      return super.wallTime().plus(Duration.ofHours(hours.get()));
    }

    @Override
    public void close() {
      threads.close();
    }
  }

  static class Service {
    @DistributedLock("a")
    public int blocking(SteppedTime time) {
      return time.hours.incrementAndGet();
    }

    @DistributedLock("a")
    @Transactional
    public int transactional(SteppedTime time) {
      return time.hours.incrementAndGet();
    }

    @DistributedLock("a")
    public CompletableFuture<Integer> stage(SteppedTime time) {
      return CompletableFuture.completedFuture(time.hours.incrementAndGet());
    }
  }

  @EnableTransactionManagement
  @Import({Service.class, SteppedTime.class})
  static class Beans {
    @Bean
    DataSourceTransactionManager transactions() {
      return new DataSourceTransactionManager(new DriverManagerDataSource("jdbc:h2:mem:"));
    }

    @Bean
    Locks locks(KeyValueStore store, SteppedTime time) {
      return Locks.on(store, LocksOptions.on(time));
    }
  }

  @Test
  void shouldNotReportALostLockWhenTheWallClockJumps() throws Exception {
    try (var context = Applications.start(Beans.class, Applications.MEMORY)) {
      var time = context.getBean(SteppedTime.class);
      var service = context.getBean(Service.class);

      assertEquals(1, service.blocking(time));
      assertEquals(2, service.transactional(time));
      assertEquals(3, service.stage(time).get());
    }
  }
}
