package io.holdfast.spring.protection;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.kv.KeyValueStore;
import io.holdfast.kv.store.InMemoryStore;
import io.holdfast.locks.LockLostException;
import io.holdfast.locks.Locks;
import io.holdfast.locks.Mutex;
import io.holdfast.node.HoldfastNode;
import io.holdfast.spring.Applications;
import io.holdfast.spring.CapturedLog;
import io.holdfast.spring.CurrentToken;
import io.holdfast.spring.DistributedLock;
import io.holdfast.spring.LeaderOnly;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.micrometer.observation.ObservationRegistry;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicInteger;
import javax.sql.DataSource;
import net.javacrumbs.shedlock.core.LockConfiguration;
import net.javacrumbs.shedlock.core.LockProvider;
import net.javacrumbs.shedlock.core.SimpleLock;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.mockito.Mockito;
import org.springframework.aop.support.NameMatchMethodPointcutAdvisor;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.beans.factory.InitializingBean;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.beans.factory.config.BeanFactoryPostProcessor;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.beans.factory.support.BeanDefinitionRegistryPostProcessor;
import org.springframework.beans.factory.support.RootBeanDefinition;
import org.springframework.context.ApplicationContext;
import org.springframework.context.SmartLifecycle;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;
import org.springframework.context.annotation.Lazy;
import org.springframework.context.annotation.Scope;
import org.springframework.context.event.ContextRefreshedEvent;
import org.springframework.context.event.EventListener;
import org.springframework.context.event.SimpleApplicationEventMulticaster;
import org.springframework.context.support.GenericApplicationContext;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.support.TransactionTemplate;

/** Work that runs while Spring creates or destroys the beans. */
@Timeout(60)
@Tag("extended")
@SuppressWarnings("try") // Some contexts only have to start.
class BeanLifecycleTest {
  static class Initializing implements InitializingBean {
    @Override
    @DistributedLock("schema")
    public void afterPropertiesSet() {}
  }

  static class Disposable implements DisposableBean {
    @Override
    @DistributedLock("schema")
    public void destroy() {}
  }

  static class Schema {
    @DistributedLock("schema")
    public void close() {}
  }

  static class InitMethod {
    @Bean(initMethod = "close", destroyMethod = "")
    Schema schema() {
      return new Schema();
    }
  }

  static class DestroyMethod {
    @Bean(destroyMethod = "close")
    Schema schema() {
      return new Schema();
    }
  }

  static class InferredDestroyMethod {
    @Bean
    Schema schema() {
      return new Schema();
    }
  }

  static class Relay implements SmartLifecycle {
    @Override
    public void start() {}

    @Override
    @DistributedLock("relay")
    public void stop() {}

    @Override
    public boolean isRunning() {
      return false;
    }
  }

  @ParameterizedTest
  @ValueSource(
      classes = {
        Initializing.class,
        Disposable.class,
        InitMethod.class,
        DestroyMethod.class,
        InferredDestroyMethod.class,
        Relay.class
      })
  void shouldRefuseACallbackThatBypassesTheProxy(Class<?> beans) {
    String message = Applications.refusal(() -> Applications.start(beans, Applications.MEMORY));

    assertTrue(message.contains("when Spring initializes, stops or destroys bean"), message);
  }

  static class Accounts {
    @DistributedLock("accounts")
    public void close() {}

    @DistributedLock("accounts")
    public void afterPropertiesSet() {}

    @DistributedLock("accounts")
    void locked(Runnable work) {
      work.run();
    }

    @LeaderOnly
    void seed() {}
  }

  /** Follows the remedies of the refusals. */
  @Import(Accounts.class)
  static class Correct {
    @Bean
    static Origin.OrderedProcessor processor(@Lazy Accounts needed) {
      return new Origin.OrderedProcessor(0);
    }

    @Bean
    InitializingBean migration(Accounts accounts) {
      return () -> accounts.locked(CurrentToken::get);
    }

    @Bean
    static BeanFactoryPostProcessor mocks() {
      return beans -> beans.registerSingleton("schema", Mockito.mock(Schema.class));
    }
  }

  @Test
  void shouldNotWarnOfACorrectApplicationOrAMock() {
    try (var log = new CapturedLog();
        var context = Applications.start(Correct.class, Applications.MEMORY)) {
      context.getBean(Accounts.class).seed();
      assertEquals(0, log.count("is skipped"));
    }
  }

  @Import(Accounts.class)
  static class Seeding {
    @Bean
    InitializingBean seeder(Accounts accounts) {
      return accounts::seed;
    }
  }

  @Test
  void shouldRefuseALeaderOnlyCallOnTheStartingThread() {
    String message =
        Applications.refusal(() -> Applications.start(Seeding.class, Applications.MEMORY));

    assertTrue(message.contains("No instance would run this call"), message);
  }

  /** Spring Boot starts a separate management port in the same way. */
  static class WithAChildContext implements SmartLifecycle {
    @Autowired ApplicationContext parent;

    @Override
    public void start() {
      try (var child = new GenericApplicationContext(parent)) {
        child.refresh();
      }
    }

    @Override
    public void stop() {}

    @Override
    public boolean isRunning() {
      return false;
    }

    @Override
    public int getPhase() {
      return 0;
    }
  }

  @Import(WithAChildContext.class)
  static class SeedingWhenRefreshed {
    private final AtomicInteger runs = new AtomicInteger();

    @LeaderOnly
    @EventListener(ContextRefreshedEvent.class)
    public void seed() {
      runs.incrementAndGet();
    }

    public int runs() {
      return runs.get();
    }
  }

  @Test
  void shouldRunALeaderOnlyListenerThatAChildContextHasCalledTooEarly() {
    try (var context = Applications.start(SeedingWhenRefreshed.class, Applications.MEMORY)) {
      assertEquals(1, context.getBean(SeedingWhenRefreshed.class).runs());
    }
  }

  @Import(Accounts.class)
  static class Polling {
    @Bean
    SmartInitializingSingleton poller(Accounts accounts) {
      Executor threads = task -> new Thread(task).start();
      return () ->
          CompletableFuture.runAsync(accounts::seed, threads)
              .thenRunAsync(accounts::seed, threads)
              .join();
    }
  }

  @Test
  void shouldWarnOnceOfALeaderOnlyCallBeforeTheElection() {
    try (var log = new CapturedLog();
        var context = Applications.start(Polling.class, Applications.MEMORY)) {
      assertEquals(1, log.count("seed() is skipped", "LeadershipEvent.Granted"));
    }
  }

  static class Users {
    @DistributedLock(name = "users", fenced = true)
    @Transactional
    void addAdministrator() {}
  }

  @Import({Database.class, Accounts.class, Users.class})
  static class Early {
    @Bean
    BeanPostProcessor processor(Users users, PlatformTransactionManager manager) {
      users.addAdministrator();
      return new BeanPostProcessor() {};
    }
  }

  @Test
  void shouldFenceACallDuringTheCreationOfAPostProcessor() {
    try (var context = Applications.start(Early.class, Applications.MEMORY)) {
      assertEquals(List.of("users"), Database.fences(context));
    }
  }

  @SuppressWarnings("serial")
  static class SeedingAdvisor extends NameMatchMethodPointcutAdvisor {
    final Users users;
    final IllegalStateException refusal;

    SeedingAdvisor(Users users) {
      this.users = users;
      this.refusal = assertThrows(IllegalStateException.class, users::addAdministrator);
    }
  }

  /** Among these libraries, Spring creates the advisor before it has finished its own. */
  @Import(Callers.class)
  static class SeedingRealm {
    @Bean
    static BeanDefinitionRegistryPostProcessor library() {
      return registry ->
          registry.registerBeanDefinition("advisor", new RootBeanDefinition(SeedingAdvisor.class));
    }
  }

  @Scope("prototype")
  static class PrototypeUsers extends Users {}

  @ParameterizedTest
  @ValueSource(classes = {Users.class, PrototypeUsers.class})
  void shouldRefuseAFencedCallBeforeSpringHasTransactions(Class<?> users) {
    try (var context =
        Applications.start(
            SeedingRealm.class,
            Applications.MEMORY,
            "async=true",
            "spring.main.sources=" + users.getName())) {
      String refusal = context.getBean(SeedingAdvisor.class).refusal.getMessage();
      assertTrue(refusal.contains("ApplicationReadyEvent"), refusal);

      context.getBean(SeedingAdvisor.class).users.addAdministrator();
      assertEquals(List.of("users"), Database.fences(context));
    }
  }

  @Test
  void shouldNotLetAnEarlyManagerCommitAfterTheLockIsLost() {
    try (var context = Applications.start(Early.class, Applications.MEMORY)) {
      var transactions = new TransactionTemplate(context.getBean(PlatformTransactionManager.class));
      Runnable work =
          () ->
              transactions.executeWithoutResult(status -> {
                new JdbcTemplate(context.getBean(DataSource.class))
                    .update("DELETE FROM holdfast_fence");
                var lost = CurrentToken.hold().lost().toCompletableFuture();
                context.getBean(Locks.class).close();
                lost.join();
              });

      assertThrows(LockLostException.class, () -> context.getBean(Accounts.class).locked(work));
      assertEquals(List.of("users"), Database.fences(context));
    }
  }

  static class Metered extends Early {
    @Bean
    SimpleMeterRegistry meters() {
      return new SimpleMeterRegistry();
    }
  }

  @Import(SimpleMeterRegistry.class)
  static class OwnMulticaster {
    @Bean({"events", "applicationEventMulticaster"})
    SimpleApplicationEventMulticaster events() {
      return new SimpleApplicationEventMulticaster();
    }
  }

  @Test
  void shouldWarnOnlyIfTheMeterRegistryIsCreatedEarly() {
    try (var log = new CapturedLog()) {
      Applications.start(Early.class, Applications.MEMORY).close();
      Applications.start(SimpleMeterRegistry.class, Applications.MEMORY).close();
      Applications.start(OwnMulticaster.class, Applications.MEMORY).close();
      assertEquals(0, log.count("JVM's meters"));

      Applications.start(Metered.class, Applications.MEMORY).close();
      assertEquals(1, log.count("JVM's meters", "ApplicationReadyEvent"));
    }
  }

  static class Observed extends Early {
    @Bean
    ObservationRegistry observations() {
      return ObservationRegistry.create();
    }

    /** Adds a handler, as Spring Boot does. */
    @Bean
    static BeanPostProcessor handlers() {
      return new BeanPostProcessor() {
        @Override
        public Object postProcessAfterInitialization(Object bean, String name) {
          if (bean instanceof ObservationRegistry registry) {
            registry.observationConfig().observationHandler(context -> true);
          }
          return bean;
        }
      };
    }
  }

  @Test
  void shouldNotCreateTheObservationRegistryForAnEarlyCall() {
    try (var context = Applications.start(Observed.class, Applications.MEMORY)) {
      assertFalse(context.getBean(ObservationRegistry.class).isNoop());
    }
  }

  static class Scanner {
    @Bean
    static BeanFactoryPostProcessor scanner() {
      return beans -> beans.getBean(Locks.class);
    }
  }

  @Test
  void shouldStartIfAFactoryPostProcessorNeedsTheLocks() throws Exception {
    try (var context = Applications.start(Scanner.class, Applications.MEMORY);
        var held = context.getBean(Locks.class).mutex("orders").acquire(Duration.ofSeconds(20))) {
      assertTrue(held.held());
    }
  }

  static class OwnStore {
    @Bean
    KeyValueStore store() {
      return InMemoryStore.open();
    }
  }

  @Test
  void shouldStartWithTheApplicationsOwnStore() throws Exception {
    try (var context = Applications.start(OwnStore.class);
        var held = context.getBean(Locks.class).mutex("orders").acquire(Duration.ofSeconds(20))) {
      assertTrue(held.held());
    }
  }

  @Import(Accounts.class)
  static class OwnProvider {
    boolean flushed;

    @Bean
    DisposableBean journal(Accounts accounts) {
      return () -> accounts.locked(() -> flushed = true);
    }

    @Bean
    LockProvider holdfastLockProvider(DisposableBean journal) {
      return task -> Optional.empty();
    }
  }

  @Test
  void shouldNotReorderAnOwnProviderWithTheStartersName() {
    var context = Applications.start(OwnProvider.class, Applications.MEMORY);
    var application = context.getBean(OwnProvider.class);
    context.close();
    assertTrue(application.flushed);
  }

  static class EarlyConsumer {
    boolean stoppedBeforeThePool;
    private final ExecutorService pool = Executors.newSingleThreadExecutor();

    @Bean
    ExecutorService pool() {
      return pool;
    }

    @Bean
    DisposableBean consumer() {
      return () -> stoppedBeforeThePool = !pool.isShutdown();
    }

    @Bean
    BeanPostProcessor processor(ExecutorService pool, DisposableBean consumer) {
      return new BeanPostProcessor() {};
    }
  }

  @Test
  void shouldDestroyAYoungerBeanBeforeAnEarlyExecutor() {
    var context = Applications.start(EarlyConsumer.class, Applications.MEMORY);
    var application = context.getBean(EarlyConsumer.class);
    context.close();
    assertTrue(application.stoppedBeforeThePool);
  }

  /** Tries the task's lock where a real executor would wait for the task. */
  static class WaitingExecutor implements Executor, DisposableBean {
    Mutex rival;
    SimpleLock task;
    boolean lockWasKept;

    @Override
    public void execute(Runnable task) {
      task.run();
    }

    @Override
    public void destroy() throws Exception {
      lockWasKept = rival.tryAcquire().isEmpty();
      task.unlock();
    }
  }

  /** Creates the executor before the initializers, as a servlet filter does. */
  @Import(WaitingExecutor.class)
  static class EarlyExecutor {
    @Bean
    BeanPostProcessor processor(WaitingExecutor needed) {
      return new BeanPostProcessor() {};
    }
  }

  /** Spring does not end this executor. The bean that injects it does. */
  static class OwnedExecutor {
    @Bean
    static BeanFactoryPostProcessor pool() {
      return beans -> beans.registerSingleton("executor", new WaitingExecutor());
    }

    @Bean
    DisposableBean owner(WaitingExecutor executor) {
      return () -> executor.destroy();
    }

    @Bean
    BeanPostProcessor processor(DisposableBean owner) {
      return new BeanPostProcessor() {};
    }
  }

  @ParameterizedTest
  @ValueSource(classes = {WaitingExecutor.class, EarlyExecutor.class, OwnedExecutor.class})
  void shouldKeepAShedLockLockUntilTheExecutorHasEnded(Class<?> beans) throws Exception {
    try (var node = HoldfastNode.builder().memory().listen(0).start();
        var rivals = Locks.on(node.store())) {
      WaitingExecutor executor;
      try (var context =
          Applications.start(
              beans, "holdfast.url=" + node.url().orElseThrow(), Applications.NO_PREFIX)) {
        executor = context.getBean(WaitingExecutor.class);
        executor.rival = rivals.mutex("billing");
        var task =
            new LockConfiguration(Instant.now(), "billing", Duration.ofHours(1), Duration.ZERO);
        // The lock stays bound to the thread that has taken it.
        var lock = new FutureTask<>(() -> context.getBean(LockProvider.class).lock(task));
        new Thread(lock).start();
        assertTrue(lock.get().isPresent());
        executor.task = lock.get().get();
      }
      assertTrue(executor.lockWasKept);
      assertTrue(executor.rival.tryAcquire().isPresent());
    }
  }
}
