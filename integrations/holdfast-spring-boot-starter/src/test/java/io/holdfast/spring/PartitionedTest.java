package io.holdfast.spring;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.election.Partitions;
import io.holdfast.kv.FencingToken;
import io.holdfast.kv.KeyValueStore;
import io.holdfast.locks.Hold;
import io.holdfast.locks.Locks;
import io.holdfast.node.HoldfastNode;
import io.holdfast.schedule.Job;
import io.holdfast.spring.internal.health.HoldfastEndpoint;
import io.holdfast.spring.internal.method.ActiveHolds;
import io.holdfast.spring.internal.method.ApplicationLeader;
import io.micrometer.observation.Observation;
import io.micrometer.observation.ObservationHandler;
import io.micrometer.observation.ObservationRegistry;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import javax.sql.DataSource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.slf4j.MDC;
import org.springframework.aop.framework.AopProxyUtils;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.cloud.autoconfigure.RefreshAutoConfiguration;
import org.springframework.cloud.context.config.annotation.RefreshScope;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;
import org.springframework.core.NestedExceptionUtils;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DataSourceTransactionManager;
import org.springframework.jdbc.datasource.embedded.EmbeddedDatabaseBuilder;
import org.springframework.jdbc.datasource.embedded.EmbeddedDatabaseType;
import org.springframework.scheduling.annotation.Async;
import org.springframework.transaction.annotation.EnableTransactionManagement;
import org.springframework.transaction.annotation.Transactional;

@Tag("extended")
class PartitionedTest {
  private static final String TTL = "holdfast.lease-ttl=2s";

  static class Relay {
    volatile Supplier<List<Long>> source = () -> List.of(1L, 2L, 3L, 4L);
    final AtomicInteger listings = new AtomicInteger();
    final Set<Long> served = ConcurrentHashMap.newKeySet();

    public List<Long> tenants() {
      listings.incrementAndGet();
      return source.get();
    }

    @Partitioned(set = "outbox", partitions = "tenants()", refresh = "50ms", idlePause = "10ms")
    public void relay(long tenant) {
      served.add(tenant);
    }
  }

  private static Relay relayOf(ConfigurableApplicationContext application) {
    return (Relay) AopProxyUtils.getSingletonTarget(application.getBean(Relay.class));
  }

  private static Set<String> owned(ConfigurableApplicationContext application) {
    return application.getBean(Partitions.class).workers().get(0).owned();
  }

  @Test
  void shouldShareChangingPartitionsBetweenInstances() throws Exception {
    try (var node = HoldfastNode.builder().memory().listen(0).start();
        var first = Applications.start(Relay.class, Applications.url(node), TTL)) {
      Relay relay = relayOf(first);
      try (var second = Applications.start(Relay.class, Applications.url(node), TTL)) {
        Applications.await(
            "even shares", () -> owned(first).size() == 2 && owned(second).size() == 2);
      }

      relay.source = () -> List.of(4L, 5L);

      Applications.await("the new list", () -> owned(first).equals(Set.of("4", "5")));
      Applications.await("the new tenant", () -> relay.served.contains(5L));
    }
  }

  @Test
  void shouldKeepTheLastListWhileListingFails() throws Exception {
    try (var application = Applications.start(Relay.class, Applications.MEMORY, TTL)) {
      Relay relay = relayOf(application);
      Applications.await("all tenants", () -> owned(application).size() == 4);

      relay.source =
          () -> {
            throw new IllegalStateException("the database is down");
          };
      int before = relay.listings.get();
      Applications.await("failed listings", () -> relay.listings.get() > before + 2);
      assertEquals(4, owned(application).size());

      relay.source = () -> List.of(9L);
      Applications.await("the next list", () -> owned(application).equals(Set.of("9")));
    }
  }

  @Test
  void shouldResumeAfterTheContextIsStoppedAndStarted() throws Exception {
    try (var application = Applications.start(Relay.class, Applications.MEMORY, TTL)) {
      Relay relay = relayOf(application);
      Applications.await("all tenants", () -> relay.served.size() == 4);

      application.stop();
      relay.served.clear();
      application.start();

      Applications.await("all tenants again", () -> relay.served.size() == 4);
    }
  }

  @ImportAutoConfiguration(RefreshAutoConfiguration.class)
  @Import(Refreshed.class)
  static class Refreshing {}

  @RefreshScope
  static class Refreshed {
    static final Set<Object> instances = ConcurrentHashMap.newKeySet();

    @Partitioned(set = "outbox", partitions = "{'acme'}", idlePause = "10ms")
    public void relay(String tenant) {
      instances.add(this);
    }
  }

  @Test
  void shouldCallTheCurrentInstanceOfARefreshedBean() throws Exception {
    try (var application = Applications.start(Refreshing.class, Applications.MEMORY, TTL)) {
      Applications.await("a call", () -> Refreshed.instances.size() == 1);

      application
          .getBean(org.springframework.cloud.context.scope.refresh.RefreshScope.class)
          .refreshAll();

      Applications.await("a call of the new instance", () -> Refreshed.instances.size() == 2);
    }
  }

  @EnableTransactionManagement
  @Import(Ledger.class)
  static class Database {
    @Bean(destroyMethod = "shutdown")
    DataSource source() {
      return new EmbeddedDatabaseBuilder()
          .setType(EmbeddedDatabaseType.H2)
          .generateUniqueName(true)
          .addScript("io/holdfast/spring/fence.sql")
          .build();
    }

    @Bean
    DataSourceTransactionManager transactions(DataSource source) {
      new JdbcTemplate(source).execute("CREATE TABLE entry (token VARCHAR(64))");
      return new DataSourceTransactionManager(source);
    }
  }

  static class Ledger {
    private final JdbcTemplate jdbc;
    private final BlockingQueue<Hold> calls = new LinkedBlockingQueue<>();
    private final CountDownLatch mayReturn = new CountDownLatch(1);

    Ledger(DataSource source) {
      jdbc = new JdbcTemplate(source);
    }

    @Partitioned(set = "ledger", partitions = "{'acme'}", fenced = true, idlePause = "1h")
    @Transactional
    public boolean book(String tenant) {
      jdbc.update("INSERT INTO entry VALUES (?)", CurrentToken.get().toString());
      calls.add(CurrentToken.hold());
      try {
        mayReturn.await();
      } catch (InterruptedException swallowed) {
        mayReturn.countDown();
      }
      return false;
    }

    public Hold nextCall() throws InterruptedException {
      return calls.poll(20, TimeUnit.SECONDS);
    }
  }

  @Test
  void shouldCommitOnlyTheFencedCallOfTheCurrentOwner() throws Exception {
    try (var application = Applications.start(Database.class, Applications.MEMORY, TTL)) {
      var jdbc = new JdbcTemplate(application.getBean(DataSource.class));
      Ledger ledger = application.getBean(Ledger.class);
      Hold evicted = ledger.nextCall();
      try (var admin =
          Locks.on(
              application.getBean(KeyValueStore.class),
              options -> options.bucket("partitions-shop"))) {
        assertTrue(
            admin.evict(evicted.name(), admin.status(evicted.name()).holder().orElseThrow()));
      }

      List<String> current = List.of(ledger.nextCall().token().toString());

      Applications.await("the commit", () -> !jdbc.queryForList("SELECT * FROM entry").isEmpty());
      assertEquals(current, jdbc.queryForList("SELECT token FROM entry", String.class));
      assertEquals(
          current, jdbc.queryForList("SELECT DISTINCT fence FROM holdfast_fence", String.class));
      assertThrows(IllegalStateException.class, () -> ledger.book("acme"));
    }
  }

  static class Observed {
    static final Set<String> seen = ConcurrentHashMap.newKeySet();

    @Bean
    ObservationRegistry observations() {
      var registry = ObservationRegistry.create();
      ObservationHandler<Observation.Context> recorder =
          context -> {
            seen.add(context.getName());
            return true;
          };
      registry.observationConfig().observationHandler(recorder);
      return registry;
    }

    @Bean
    Job report() {
      return Job.every("report", Duration.ofSeconds(1), run -> record("holdfast.job", run.token()));
    }

    @Partitioned(set = "outbox", partitions = "{'acme'}")
    public void relay(String tenant) {
      record("holdfast.partition", CurrentToken.get());
    }

    private static void record(String key, FencingToken token) {
      if (token.toString().equals(MDC.get("holdfast.token"))) {
        seen.add(key + "=" + MDC.get(key));
      }
    }
  }

  @Test
  void shouldShowJobsAndPartitionsInLogsObservationsAndTheEndpoint() throws Throwable {
    RealMdc.during(PartitionedTest::checkVisibility);
  }

  private static void checkVisibility() throws Exception {
    try (var application = Applications.start(Observed.class, Applications.MEMORY, TTL)) {
      var expected =
          Set.of(
              "holdfast.job=report",
              "holdfast.partition=outbox/acme",
              "holdfast.job.execution",
              "holdfast.partition.execution");
      Applications.await("a run and a call", () -> Observed.seen.containsAll(expected));

      var status =
          new HoldfastEndpoint(
                  application.getBean(ActiveHolds.class),
                  application.getBean(ApplicationLeader.class),
                  application.getBeanFactory())
              .status();
      assertEquals(Map.of("outbox", Set.of("acme")), status.get("partitions"));
      assertEquals(Set.of("report"), ((Map<?, ?>) status.get("jobs")).keySet());
    }
  }

  static class UnreadableSource {
    public List<String> tenants() throws IOException {
      throw new IOException("tenants.txt is missing");
    }

    @Partitioned(set = "a", partitions = "tenants()")
    public void work(String partition) {}
  }

  @Test
  void shouldShowWhyTheFirstListingFailed() {
    var failure =
        assertThrows(
            RuntimeException.class,
            () -> Applications.start(UnreadableSource.class, Applications.MEMORY).close());

    String message = NestedExceptionUtils.getMostSpecificCause(failure).getMessage();
    assertTrue(message.contains("tenants.txt is missing"), message);
  }

  static class NoParameter {
    @Partitioned(set = "a", partitions = "{'x'}")
    public void work() {}
  }

  static class WrongResult {
    @Partitioned(set = "a", partitions = "{'x'}")
    public int work(String partition) {
      return 0;
    }
  }

  static class UnknownSource {
    @Partitioned(set = "a", partitions = "@missing.list()")
    public void work(String partition) {}
  }

  static class WrongValues {
    @Partitioned(set = "a", partitions = "{'x'}")
    public void work(long partition) {}
  }

  static class OwnThread {
    @Async
    @Partitioned(set = "a", partitions = "{'x'}")
    public void work(String partition) {}
  }

  static class SameSet {
    @Partitioned(set = "a", partitions = "{'x'}")
    public void work(String partition) {}

    @Partitioned(set = "a", partitions = "{'x'}")
    public void other(String partition) {}
  }

  @ParameterizedTest
  @ValueSource(
      classes = {
        NoParameter.class,
        WrongResult.class,
        UnknownSource.class,
        WrongValues.class,
        OwnThread.class,
        SameSet.class
      })
  void shouldRefuseAnInvalidDeclarationAtStartUp(Class<?> bean) {
    var failure =
        assertThrows(
            RuntimeException.class, () -> Applications.start(bean, Applications.MEMORY).close());

    String message = NestedExceptionUtils.getMostSpecificCause(failure).getMessage();
    assertTrue(
        message.startsWith("@Partitioned on ") && message.contains(bean.getSimpleName()), message);
  }
}
