package io.holdfast.spring;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.election.Elections;
import io.holdfast.election.Partitions;
import io.holdfast.kv.BucketConfig;
import io.holdfast.kv.Bytes;
import io.holdfast.kv.FencingToken;
import io.holdfast.kv.KeyValueStore;
import io.holdfast.kv.store.InMemoryStore;
import io.holdfast.locks.Leases;
import io.holdfast.locks.Locks;
import io.holdfast.node.HoldfastNode;
import io.holdfast.spring.internal.health.StoreHealth;
import io.holdfast.spring.internal.store.HoldfastProperties;
import io.holdfast.spring.internal.store.SetupException;
import io.r2dbc.spi.ConnectionFactories;
import io.r2dbc.spi.ConnectionFactory;
import jakarta.annotation.PostConstruct;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import javax.sql.DataSource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.WebApplicationType;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;
import org.springframework.context.annotation.Lazy;
import org.springframework.context.aot.AbstractAotProcessor;
import org.springframework.core.NestedExceptionUtils;
import org.springframework.core.env.MapPropertySource;
import org.springframework.core.env.StandardEnvironment;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.jdbc.datasource.lookup.AbstractRoutingDataSource;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.jta.JtaTransactionManager;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

@Timeout(60)
@Tag("extended")
class StartUpTest {
  static class FinalMethod {
    @DistributedLock(name = "a")
    final void run() {}
  }

  static class BareExpression {
    @DistributedLock(name = "'order:' + #id")
    void run(int id) {}
  }

  static class Reactive {
    @DistributedLock(name = "a")
    Flux<String> run() {
      return Flux.empty();
    }
  }

  static class Launching {
    @DistributedLock("a")
    kotlinx.coroutines.Job run() {
      return new kotlinx.coroutines.Job() {};
    }
  }

  static class HiddenReactive {
    @Bean
    @Lazy
    Object hidden() {
      return new Reactive();
    }
  }

  static class Misspelt {
    @DistributedLock("order:#{#orderId}")
    void run(int id) {}
  }

  static class Untransacted {
    @DistributedLock(name = "a", fenced = true)
    void run() {}
  }

  static class Initializing {
    @PostConstruct
    @DistributedLock("a")
    void run() {}
  }

  static class AsyncWithoutStage {
    @DistributedLock(name = "a", async = true)
    void run() {}
  }

  @Transactional
  static class Fenced {
    @DistributedLock(name = "a", fenced = true)
    void run() {}
  }

  @Import(Fenced.class)
  static class Jta {
    @Bean
    JtaTransactionManager transactions() {
      return new JtaTransactionManager() {
        private static final long serialVersionUID = 1;

        @Override
        public void afterPropertiesSet() {}
      };
    }
  }

  @Import(Fenced.class)
  static class Tenants {
    @Bean
    AbstractRoutingDataSource withoutDefault() {
      var router =
          new AbstractRoutingDataSource() {
            @Override
            protected Object determineCurrentLookupKey() {
              return null;
            }
          };
      router.setTargetDataSources(Map.of());
      return router;
    }
  }

  static class FencedStage {
    @DistributedLock(name = "a", fenced = true)
    CompletableFuture<Void> run() {
      return new CompletableFuture<>();
    }
  }

  @Transactional
  static class FencedMono {
    @LeaderOnly(fenced = true)
    Mono<Void> run() {
      return Mono.empty();
    }
  }

  static class Leading {
    @LeaderOnly
    void run() {}
  }

  @Import({Fenced.class, FencedMono.class})
  static class DatabaseDown {
    @Bean
    DataSource database() {
      return new DriverManagerDataSource("jdbc:h2:mem:absent;IFEXISTS=TRUE");
    }

    @Bean
    ConnectionFactory reactive() {
      return ConnectionFactories.get("r2dbc:h2:mem:///absent?options=IFEXISTS=TRUE");
    }
  }

  static class OwnStore {
    @Bean
    KeyValueStore store() {
      return InMemoryStore.open();
    }
  }

  private static void fails(String advice, Class<?> beans, String... properties) {
    var failure =
        assertThrows(RuntimeException.class, () -> Applications.start(beans, properties).close());
    String message = NestedExceptionUtils.getMostSpecificCause(failure).getMessage();
    assertTrue(message.contains(advice), message);
  }

  @Test
  void shouldAdviseThePropertiesOfTheTestingGuide() throws Exception {
    String guide = Files.readString(Path.of("../../docs/guide/testing.md"));
    String[] lines =
        guide.lines().filter(line -> line.matches("holdfast\\.[a-z.]+=.*")).toArray(String[]::new);
    var advised = Pattern.compile("holdfast\\.[^ ,]+").matcher(SetupException.IN_TESTS).results();
    assertEquals(List.of(lines), advised.map(each -> each.group()).toList());

    try (var cached = Applications.start(Applications.Empty.class, lines);
        var later = Applications.start(Applications.Empty.class, lines)) {
      var first = cached.getBean(HoldfastProperties.class);
      var second = later.getBean(HoldfastProperties.class);
      assertNotEquals(first.leader().election(), second.leader().election());
      assertNotEquals(first.jobs().bucket(), second.jobs().bucket());
      assertNotEquals(first.partitions().bucket(), second.partitions().bucket());
    }
  }

  @Test
  void shouldShareTheEmbeddedStoreBetweenContextsAndCreateNoneIfDisabled() throws Exception {
    String[] recipe = {"holdfast.embedded.shared=true", "spring.config.import=holdfast:shop"};
    try (var first = Applications.start(Applications.Empty.class, recipe)) {
      first.getBean(KeyValueStore.class).bucket("shop").put("size", "3");
    }
    try (var second = Applications.start(Applications.Empty.class, recipe)) {
      assertEquals("3", second.getEnvironment().getProperty("size"));
    }
    try (var off = Applications.start(Leading.class, "holdfast.enabled=false", recipe[1])) {
      assertEquals(Map.of(), off.getBeansOfType(KeyValueStore.class));
    }
    var token = new FencingToken(1, 2);
    assertEquals(token, CurrentToken.with(token, CurrentToken::get));
  }

  @Test
  void shouldUseTheConfiguredBuckets() throws Exception {
    try (var context =
        Applications.start(
            Applications.Empty.class,
            Applications.MEMORY,
            "holdfast.leader.bucket=own-elections",
            "holdfast.leases.bucket=own-leases",
            "holdfast.partitions.bucket=own-partitions")) {
      context.getBean(Elections.class).election("e").campaign(Bytes.EMPTY, Duration.ofSeconds(30));
      context.getBean(Leases.class).group("g").join(Bytes.EMPTY);
      var ran = new CountDownLatch(1);
      context
          .getBean(Partitions.class)
          .of("set", List.of("p"))
          .run((partition, hold) -> ran.countDown());
      assertTrue(ran.await(30, TimeUnit.SECONDS));

      assertEquals(
          List.of("own-elections", "own-leases", "own-partitions"),
          context.getBean(KeyValueStore.class).buckets().stream()
              .map(bucket -> bucket.config().name())
              .sorted()
              .toList());
    }
  }

  @Test
  void theStoreMustBeChosen() {
    fails("Set holdfast.url", Applications.Empty.class);
    fails("holdfast.embedded.shared=true", Applications.Empty.class);
    fails("Remove one", Applications.Empty.class, Applications.MEMORY, "holdfast.url=127.0.0.1:1");
    fails("Set either", Applications.Empty.class, "holdfast.embedded.port=0");
  }

  @Test
  void aMethodThatWouldRunUnprotectedIsRefused() {
    fails("Remove private, static or final", FinalMethod.class, Applications.MEMORY);
    fails("order:#{#id}", BareExpression.class, Applications.MEMORY);
    fails("Return a Mono", Reactive.class, Applications.MEMORY);
    fails("the parameters are [id]", Misspelt.class, Applications.MEMORY);
    fails("Add @Transactional", Untransacted.class, Applications.MEMORY);
    fails("lifecycle method", Initializing.class, Applications.MEMORY);
    fails("returns a CompletionStage", AsyncWithoutStage.class, Applications.MEMORY);
    fails("CREATE TABLE holdfast_fence", Fenced.class, Applications.MEMORY);
    fails(
        "holdfast.leader.election", Leading.class, Applications.MEMORY, "spring.application.name=");
  }

  @Test
  void shouldRefuseAMethodThatReturnsACoroutine() {
    fails("use mono", Launching.class, Applications.MEMORY);
  }

  @Test
  void shouldRefuseTheCallOfAReactiveMethodWhoseClassWasUnknownAtStartup() {
    try (var context = Applications.start(HiddenReactive.class, Applications.MEMORY)) {
      var bean = (Reactive) context.getBean("hidden");
      var failure = assertThrows(IllegalStateException.class, bean::run);
      assertTrue(failure.getMessage().contains("Return a Mono"), failure.getMessage());
    }
  }

  @Test
  void shouldFailAtStartupWhenFencingIsUnsupported() {
    fails("does not work in JTA", Jta.class, Applications.MEMORY);
    fails("CurrentTransaction.fence", FencedStage.class, Applications.MEMORY);
    fails("R2DBC ConnectionFactory", FencedMono.class, Applications.MEMORY);
  }

  @Test
  void shouldStartWithAFencedMethodIfTheDataSourceNeedsATenant() {
    try (var application = Applications.start(Tenants.class, Applications.MEMORY)) {
      assertTrue(application.isRunning());
    }
  }

  @Test
  void shouldStartWithAWarningIfTheDatabaseOfAFencedMethodIsDown() {
    try (var log = new CapturedLog()) {
      Applications.start(DatabaseDown.class, Applications.MEMORY).close();
      assertEquals(2, log.count("Cannot connect to a database"));
    }
  }

  @Test
  void shouldSkipTheConfigImportDuringAotProcessing() {
    var environment = new StandardEnvironment();
    environment
        .getPropertySources()
        .addFirst(
            new MapPropertySource(
                "test",
                Map.of(
                    "holdfast.url",
                    "127.0.0.1:1",
                    "holdfast.config.timeout",
                    "200ms",
                    "spring.config.import",
                    "holdfast:shop")));
    var application = new SpringApplication(Applications.Empty.class);
    application.setEnvironment(environment);
    application.setWebApplicationType(WebApplicationType.NONE);
    System.setProperty(AbstractAotProcessor.AOT_PROCESSING, "true");
    try (var context = application.run()) {
      assertTrue(context.isActive());
    } finally {
      System.clearProperty(AbstractAotProcessor.AOT_PROCESSING);
    }
  }

  @Test
  void theApplicationsOwnStoreIsUsedAndNothingUnusedIsCreated() throws Exception {
    try (var context = Applications.start(OwnStore.class, Applications.MEMORY)) {
      assertEquals(List.of(), context.getBean(KeyValueStore.class).buckets());
      assertEquals(Map.of(), context.getBeansOfType(HoldfastNode.class));
      assertEquals(Map.of(), context.getBeansOfType(Executor.class));
    }
  }

  @Test
  void startsDuringAnOutageAndReportsIt() throws Exception {
    var gone = HoldfastNode.builder().memory().listen(0).start();
    String url = Applications.url(gone);
    int port = gone.address().orElseThrow().getPort();
    gone.close();
    fails("nothing listens", Applications.Empty.class, url, "holdfast.fail-fast=true");
    fails(
        "optional:holdfast:shop",
        Applications.Empty.class,
        url,
        "spring.config.import=holdfast:shop",
        "holdfast.config.timeout=200ms");
    try (var context =
        Applications.start(
            Leading.class,
            url,
            "spring.config.import=optional:holdfast:shop",
            "holdfast.lease-ttl=6s",
            "holdfast.request-timeout=500ms")) {
      var health = context.getBean(StoreHealth.class);
      assertEquals("DOWN", health.check().status());
      var waiting = context.getBean(Locks.class).mutex("a").acquireAsync(Duration.ofSeconds(30));
      try (var node = HoldfastNode.builder().memory().listen(port).start()) {
        node.store().createBucket(BucketConfig.of("shop")).put("size", "3");
        assertTrue(waiting.get().held());
        Applications.await(
            "the setting", () -> "3".equals(context.getEnvironment().getProperty("size")));
        context.getBean(Leading.class).run();
        Applications.await(
            "the election", () -> health.check().details().get("leadership").equals("held"));
        assertEquals("UP", health.check().status());
      }
      Applications.await("the risk", () -> health.check().details().get("lease").equals("at risk"));
      assertEquals("DOWN", health.check().status());
    }
  }
}
