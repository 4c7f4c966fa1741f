package io.holdfast.spring;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.locks.Hold;
import io.holdfast.locks.LockLostException;
import io.holdfast.locks.LockTimeoutException;
import io.holdfast.locks.Locks;
import io.holdfast.locks.internal.protocol.HostLabel;
import io.micrometer.observation.Observation;
import io.micrometer.observation.ObservationHandler;
import io.micrometer.observation.ObservationRegistry;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.slf4j.MDC;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;
import org.springframework.context.annotation.Lazy;
import org.springframework.context.event.EventListener;

@Timeout(60)
@Tag("extended")
class AnnotationOptionsTest {
  private static final Duration LONG = Duration.ofMinutes(1);
  private static final List<String> observed = new CopyOnWriteArrayList<>();
  private static final Map<String, String> lastSpan = new ConcurrentHashMap<>();
  private static ConfigurableApplicationContext context;
  private static Service service;
  private static Locks locks;

  static class Service {
    @DistributedLock(name = "item:#{#id}", timeout = "0")
    public <T> T item(int id, Callable<T> work) throws Exception {
      return work.call();
    }

    @DistributedLock(name = "pool", mode = DistributedLock.Mode.PERMIT, permits = 2, timeout = "0")
    public void pooled() {}

    @DistributedLock(name = "bounded", atMost = "500ms")
    public void overrun() throws Exception {
      Hold hold = CurrentToken.hold();
      Applications.await("the loss", () -> !hold.held());
    }

    @DistributedLock("stage")
    public CompletableFuture<Thread> stage(CompletableFuture<?> work) {
      Thread thread = Thread.currentThread();
      return work.thenApply(done -> thread);
    }
  }

  static class Chore implements Consumer<List<String>> {
    @Override
    @LeaderOnly
    public void accept(List<String> runs) {
      runs.add(CurrentToken.get().toString());
    }
  }

  @Import(Service.class)
  static class Beans {
    /** The declared type hides the annotation from start-up. */
    @Bean
    @Lazy
    Consumer<List<String>> chore() {
      return new Chore();
    }

    @Bean
    ObservationRegistry observations() {
      var registry = ObservationRegistry.create();
      registry.observationConfig().observationHandler(new Recorder());
      return registry;
    }
  }

  static class Recorder implements ObservationHandler<Observation.Context> {
    @Override
    public boolean supportsContext(Observation.Context wait) {
      return wait.getName().equals("holdfast.lock.wait");
    }

    @Override
    public void onStart(Observation.Context wait) {
      observed.add(wait.getLowCardinalityKeyValue("outcome").getValue());
    }

    @Override
    public void onStop(Observation.Context wait) {
      wait.getLowCardinalityKeyValues().forEach(tag -> observed.add(tag.getValue()));
      lastSpan.clear();
      wait.getHighCardinalityKeyValues().forEach(tag -> lastSpan.put(tag.getKey(), tag.getValue()));
    }
  }

  static class Listening {
    final CompletableFuture<LeadershipEvent.Granted> granted = new CompletableFuture<>();

    @EventListener
    void on(LeadershipEvent.Granted event) {
      granted.complete(event);
    }
  }

  @BeforeAll
  static void start() {
    context =
        Applications.start(Beans.class, Applications.MEMORY, "spring.application.name=billing");
    service = context.getBean(Service.class);
    locks = context.getBean(Locks.class);
  }

  @AfterAll
  static void stop() {
    context.close();
  }

  @Test
  void shouldRunAMethodReturningAFutureOnTheCallersThread() throws Exception {
    assertSame(Thread.currentThread(), service.stage(CompletableFuture.completedFuture(1)).get());
  }

  @Test
  void shouldHoldTheLockUntilTheWorkCompletesWhenItsFutureIsCancelled() throws Exception {
    var work = new CompletableFuture<String>();
    service.stage(work).cancel(true);
    var next = locks.mutex("stage").acquireAsync(Duration.ofMillis(200));
    assertTrue(next.handle((hold, failure) -> failure != null).get());
    work.complete("done");
    locks.mutex("stage").acquire(LONG).close();
  }

  @Test
  void shouldRejectACallWhenAllSemaphorePermitsAreTaken() throws Exception {
    Hold first = locks.semaphore("pool", 2).acquireAsync(LONG).get();
    service.pooled();
    Hold second = locks.semaphore("pool", 2).acquireAsync(LONG).get();
    assertTrue(assertThrows(LockTimeoutException.class, service::pooled).isBusy());
    first.close();
    second.close();
  }

  @Test
  void shouldApplyItsOwnNumberOfPermitsWhileAnotherVersionUsesTheSemaphore() throws Exception {
    try (Hold first = locks.semaphore("pool", 5).acquire(LONG)) {
      service.pooled();
      try (Hold second = locks.semaphore("pool", 5).acquire(LONG)) {
        assertTrue(first.held() && second.held());
        assertTrue(assertThrows(LockTimeoutException.class, service::pooled).isBusy());
      }
    }
  }

  @Test
  void shouldLoseTheLockAfterTheMaximumHoldTime() {
    assertThrows(LockLostException.class, service::overrun);
  }

  @Test
  void shouldTagEachAcquireObservationWithTheLockNameTemplate() throws Exception {
    observed.clear();
    service.item(1, () -> 1);
    Hold other = locks.mutex("item:2").acquireAsync(LONG).get();
    assertThrows(LockTimeoutException.class, () -> service.item(2, () -> 1));
    other.close();
    assertEquals(
        List.of("waiting", "item:#{#id}", "granted", "waiting", "item:#{#id}", "busy"), observed);
  }

  @Test
  void shouldNameTheLockAndItsHolderInTheSpan() throws Exception {
    try (var _ = locks.mutex("item:3").acquire(LONG)) {
      assertThrows(LockTimeoutException.class, () -> service.item(3, () -> 1));
    }

    assertEquals("item:3", lastSpan.get("lock"));
    assertEquals("billing", lastSpan.get("holder.application"));
    assertEquals(Thread.currentThread().getName(), lastSpan.get("holder.thread"));
    assertEquals(HostLabel.HERE, lastSpan.get("holder.host"));
  }

  @Test
  void shouldPutTheInnermostLockAndItsTokenInTheLoggingMdc() throws Throwable {
    RealMdc.during(() -> {
      service.item(
          3,
          () -> {
            assertEquals("item:4", service.item(4, () -> MDC.get("holdfast.lock")));
            assertEquals("item:3", MDC.get("holdfast.lock"));
            assertEquals(CurrentToken.get().toString(), MDC.get("holdfast.token"));
            return 1;
          });
      assertNull(MDC.get("holdfast.lock"));
      assertNull(MDC.get("holdfast.token"));
    });
  }

  @Test
  @SuppressWarnings("unchecked")
  void shouldStartCampaigningWhenALazyBeanNeedsLeadership() throws Exception {
    Consumer<List<String>> chore = context.getBean("chore", Consumer.class);
    var runs = new CopyOnWriteArrayList<String>();
    Applications.await(
        "a run as the leader",
        () -> {
          chore.accept(runs);
          return !runs.isEmpty();
        });
  }

  @Test
  void shouldIncludeTheElectionAndEpochInALeaderEventsToString() throws Exception {
    try (var listening = Applications.start(Listening.class, Applications.MEMORY)) {
      var event = listening.getBean(Listening.class).granted.get();
      assertEquals(
          "Granted[term=Leadership[election=shop, epoch=" + event.term().epoch() + "]]",
          event.toString());
    }
  }
}
