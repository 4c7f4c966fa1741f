package io.holdfast.spring;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.election.PartitionTask;
import io.holdfast.election.Partitions;
import io.holdfast.kv.FencingToken;
import io.holdfast.kv.KeyValueStore;
import io.holdfast.locks.Hold;
import io.holdfast.locks.LockLostException;
import io.holdfast.locks.LockTimeoutException;
import io.holdfast.locks.Locks;
import io.holdfast.locks.fencing.StaleTokenException;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import javax.sql.DataSource;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.springframework.aop.framework.AbstractAdvisingBeanPostProcessor;
import org.springframework.aop.support.DefaultPointcutAdvisor;
import org.springframework.aop.support.annotation.AnnotationMatchingPointcut;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DataSourceTransactionManager;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.samples.SampleRetry;
import org.springframework.transaction.annotation.EnableTransactionManagement;
import org.springframework.transaction.annotation.Propagation;
import org.springframework.transaction.annotation.Transactional;
import reactor.core.publisher.Mono;

@Timeout(60)
@Tag("extended")
class ProtectedRowTest {
  private static ConfigurableApplicationContext context;
  private static Bank bank;
  private static Locks locks;
  private static JdbcTemplate jdbc;

  @Retention(RetentionPolicy.RUNTIME)
  @DistributedLock(value = "#{#name}", fenced = true)
  @interface Fenced {}

  static class Bank {
    @Fenced
    @Transactional
    public Object fenced(String name, Callable<?> work) throws Exception {
      return work.call();
    }

    @Transactional(propagation = Propagation.REQUIRES_NEW)
    public Object separately(Callable<?> work) throws Exception {
      return work.call();
    }

    @DistributedLock(name = "tick", ifBusy = DistributedLock.IfBusy.SKIP, atLeast = "1m")
    public void tick(AtomicInteger runs) {
      runs.incrementAndGet();
    }

    @DistributedLock(name = "shared", mode = DistributedLock.Mode.READ, timeout = "0")
    public void read() {}

    @DistributedLock(name = "shared", mode = DistributedLock.Mode.WRITE, timeout = "0")
    public void write() {}

    @DistributedLock("mono")
    public Mono<String> reactive(Mono<String> work) {
      return work;
    }

    @DistributedLock(name = "future", async = true)
    public CompletableFuture<String> future() {
      return CompletableFuture.completedFuture(CurrentToken.hold().name());
    }
  }

  @EnableTransactionManagement
  @Import(Bank.class)
  static class Database {
    @Bean
    DataSource dataSource() {
      return new DriverManagerDataSource(
          "jdbc:h2:mem:bank;DB_CLOSE_DELAY=-1;INIT=CREATE TABLE IF NOT EXISTS entry (name VARCHAR(20))");
    }

    @Bean
    DataSourceTransactionManager transactions(DataSource source) throws Exception {
      try (var sql = Bank.class.getResourceAsStream("fence.sql")) {
        jdbc = new JdbcTemplate(source);
        jdbc.execute(new String(sql.readAllBytes(), StandardCharsets.UTF_8));
      }
      return new DataSourceTransactionManager(source);
    }
  }

  @BeforeAll
  static void start() {
    context = Applications.start(Database.class, Applications.MEMORY, "holdfast.lease-ttl=3s");
    bank = context.getBean(Bank.class);
    locks = context.getBean(Locks.class);
  }

  @AfterAll
  static void stop() {
    context.close();
  }

  private static int insert(String name) {
    return jdbc.update("INSERT INTO entry VALUES (?)", name);
  }

  private static int rows(String name) {
    return jdbc.queryForObject("SELECT COUNT(*) FROM entry WHERE name = ?", Integer.class, name);
  }

  @Test
  void shouldRollBackEveryTransactionUnderALostLock() {
    Callable<?> losing =
        () -> {
          insert("lost");
          Hold hold = CurrentToken.hold();
          locks.evict("lost", locks.holder("lost").orElseThrow());
          Applications.await("the loss", () -> !hold.held());
          assertThrows(LockLostException.class, () -> bank.separately(() -> insert("lost")));
          return null;
        };
    assertThrows(LockLostException.class, () -> bank.fenced("lost", losing));
    assertEquals(0, rows("lost"));
  }

  @Test
  void shouldRefuseAStaleTokenBeforeTheMethodRuns() throws Exception {
    bank.fenced("stale", () -> insert("stale"));
    var newer = new FencingToken(Long.MAX_VALUE, 1);
    jdbc.update("UPDATE holdfast_fence SET fence = ? WHERE resource = 'stale'", newer.toString());
    var runs = new AtomicInteger();
    assertThrows(StaleTokenException.class, () -> bank.fenced("stale", runs::incrementAndGet));
    assertEquals(0, runs.get());
    assertEquals(1, rows("stale"));
  }

  @Test
  @Tag("G49")
  void shouldFenceAPartitionsTaskAndRollItBackAfterALoss() throws Exception {
    var outcome = new CompletableFuture<Object>();
    var fenced = new CompletableFuture<FencingToken>();
    Callable<?> fencing =
        () -> {
          CurrentTransaction.fence();
          return fenced.complete(CurrentToken.get());
        };
    Callable<?> losing =
        () -> {
          insert("partition");
          Hold hold = CurrentToken.hold();
          var store = context.getBean(KeyValueStore.class);
          try (var other = Locks.on(store, options -> options.bucket("partitions-shop"))) {
            other.evictAsync(hold.name(), other.holder(hold.name()).orElseThrow()).join();
          }
          hold.lost().toCompletableFuture().join();
          return Thread.interrupted();
        };
    PartitionTask task =
        (tenant, hold) -> {
          try {
            if (!fenced.isDone()) {
              bank.separately(fencing);
              outcome.complete(bank.separately(losing));
            }
          } catch (Exception e) {
            outcome.complete(e);
          }
        };

    var worker = context.getBean(Partitions.class).of("tenants", List.of("acme")).run(task);

    assertInstanceOf(LockLostException.class, outcome.get());
    worker.close();
    assertEquals(0, rows("partition"));
    assertEquals(
        fenced.get().toString(),
        jdbc.queryForObject(
            "SELECT fence FROM holdfast_fence WHERE resource = ?",
            String.class,
            "holdfast.bucket:partitions-shop/tenants/acme"));
  }

  static class Retried {
    @DistributedLock("retried")
    public void run(List<FencingToken> attempts) {
      attempts.add(CurrentToken.get());
      if (attempts.size() < 3) {
        throw new IllegalStateException("fails on purpose");
      }
    }
  }

  /** Puts its advice before all other, as Spring Framework 7 does for {@code @Retryable}. */
  @SuppressWarnings("serial")
  @Import(Retried.class)
  static class RetriesFirst extends AbstractAdvisingBeanPostProcessor {
    RetriesFirst() {
      advisor =
          new DefaultPointcutAdvisor(
              AnnotationMatchingPointcut.forMethodAnnotation(DistributedLock.class),
              new SampleRetry());
      setBeforeExistingAdvisors(true);
    }
  }

  @Test
  void shouldHoldTheSameLockAcrossAllRetriesOfAMethod() {
    try (var retrying = Applications.start(RetriesFirst.class, Applications.MEMORY)) {
      var attempts = new ArrayList<FencingToken>();
      retrying.getBean(Retried.class).run(attempts);
      assertEquals(3, attempts.size());
      assertEquals(1, Set.copyOf(attempts).size());
    }
  }

  @Test
  void shouldSkipASecondCallDuringTheMinimumHoldTime() {
    var runs = new AtomicInteger();
    bank.tick(runs);
    bank.tick(runs);
    assertEquals(1, runs.get());
  }

  @Test
  void shouldAdmitConcurrentReadersButNoWriterDuringARead() throws Exception {
    Hold reader =
        locks.readWriteLock("shared").readLock().acquireAsync(Duration.ofMinutes(1)).get();
    bank.read();
    assertTrue(assertThrows(LockTimeoutException.class, bank::write).isBusy());
    reader.close();
  }

  @Test
  void shouldReturnAPendingFutureWhileTheLockIsBusy() throws Exception {
    Hold other = locks.mutex("future").acquire(Duration.ofMinutes(1));
    CompletableFuture<String> result = bank.future();
    assertFalse(result.isDone());
    other.close();
    assertEquals("future", result.get());
  }

  @Test
  void shouldReleaseWhenACancelledMonoHasEnded() throws Exception {
    var work = new CompletableFuture<String>();
    var subscription = bank.reactive(Mono.fromFuture(work)).subscribe();
    Applications.await("the hold", () -> locks.holderAsync("mono").join().isPresent());
    subscription.dispose();
    work.complete("first");
    assertEquals("next", bank.reactive(Mono.just("next")).block());
  }
}
