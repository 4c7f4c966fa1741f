package io.holdfast.spring;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.election.Elections;
import io.holdfast.kv.KeyValueStore;
import io.holdfast.kv.store.InMemoryStore;
import io.holdfast.locks.Locks;
import io.holdfast.node.HoldfastNode;
import io.holdfast.schedule.Job;
import io.holdfast.schedule.Jobs;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;
import org.springframework.context.event.EventListener;
import org.springframework.context.support.GenericApplicationContext;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;

@Timeout(60)
class ShutdownTest {
  static class Journal {
    final List<String> events = new CopyOnWriteArrayList<>();
    final CompletableFuture<Void> finish = new CompletableFuture<>();

    @EventListener
    void on(LeadershipEvent event) {
      events.add(event.getClass().getSimpleName());
    }

    @Bean
    Job first() {
      return Job.every("first", Duration.ofDays(1), run -> {});
    }
  }

  static class Worker {
    private final Journal journal;

    Worker(Journal journal) {
      this.journal = journal;
    }

    @Scheduled(fixedDelay = 20)
    @LeaderOnly
    void sweep() {
      journal.events.add("sweep");
      journal.finish.join();
    }

    @DistributedLock(name = "last")
    void flush() {
      journal.events.add("flush");
    }
  }

  @EnableScheduling
  @Import({Journal.class, Worker.class})
  static class Shop {
    @Bean
    Job second() {
      return Job.every("second", Duration.ofDays(1), run -> {});
    }

    @Bean
    DisposableBean flusher(Worker worker) {
      return worker::flush;
    }
  }

  @Test
  void shouldHandOverLeadershipAfterTheRunningMethodAndLeaveNoThread() throws Exception {
    Set<Thread> before = Thread.getAllStackTraces().keySet();
    try (var node = HoldfastNode.builder().memory().listen(0).start()) {
      String[] properties = {
        Applications.url(node),
        "holdfast.lease-ttl=10m",
        "spring.config.import=optional:holdfast:shop"
      };
      var first = Applications.start(Shop.class, properties);
      Journal leader = first.getBean(Journal.class);
      Applications.await("the first run", () -> leader.events.contains("sweep"));
      try (var second = Applications.start(Shop.class, properties)) {
        Journal follower = second.getBean(Journal.class);
        follower.finish.complete(null);
        Applications.await(
            "both jobs", () -> second.getBean(Jobs.class).statusesAsync().join().size() == 2);
        var election = second.getBean(Elections.class).election("shop");
        var epoch = election.leader().orElseThrow().epoch();
        var closer = new Thread(first::close);
        closer.start();
        Applications.await("the event", () -> leader.events.contains("Revoked"));
        closer.join(200);
        assertEquals(epoch, election.leader().orElseThrow().epoch());
        assertEquals(List.of(), follower.events);
        leader.finish.complete(null);
        closer.join();
        assertTrue(leader.events.contains("flush"));
        Applications.await(
            "the successor", () -> follower.events.containsAll(List.of("Granted", "sweep")));
      } finally {
        leader.finish.complete(null);
        first.close();
      }
    }
    for (Thread thread : Thread.getAllStackTraces().keySet()) {
      if (!before.contains(thread) && !isSharedByTheJdk(thread)) {
        thread.join(10_000);
        assertFalse(thread.isAlive(), thread.getName());
      }
    }
  }

  private static boolean isSharedByTheJdk(Thread thread) {
    return thread.getName().startsWith("ForkJoinPool.common")
        || thread.getName().equals("CompletableFutureDelayScheduler");
  }

  @Test
  void shouldLeaveTheParentsLocksOpenWhenAChildContextCloses() throws Exception {
    try (var parent = Applications.start(Applications.Empty.class, Applications.MEMORY)) {
      new SpringApplicationBuilder(Applications.Starter.class)
          .parent(parent)
          .web(WebApplicationType.NONE)
          .registerShutdownHook(false)
          .run()
          .close();

      try (var held = parent.getBean(Locks.class).mutex("a").tryAcquire().orElseThrow()) {
        assertTrue(held.held());
      }
    }
  }

  @Test
  void shouldNameEachLockInOneWarningAfterTheDrainHasTimedOut() throws Exception {
    try (var log = new CapturedLog()) {
      try (var context =
          Applications.start(
              Applications.Empty.class, Applications.MEMORY, "holdfast.shutdown-timeout=10ms")) {
        var locks = context.getBean(Locks.class);
        var started = new CompletableFuture<>();
        assertTrue(locks.mutex("of-handle").tryAcquire().isPresent());
        var _ =
            locks
                .mutex("of-stage")
                .whileHeldAsync(
                    Duration.ofMinutes(1),
                    held -> {
                      started.complete(null);
                      return new CompletableFuture<>();
                    });
        started.join();
      }

      assertEquals(1, log.count("WARN", "of-handle"));
      assertEquals(1, log.count("WARN", "of-stage"));
    }
  }

  @Test
  void shouldDrainTheLocksOfAParentWithoutTheStarter() throws Exception {
    try (var log = new CapturedLog()) {
      try (var parent = new GenericApplicationContext()) {
        parent.registerBean(KeyValueStore.class, () -> InMemoryStore.open());
        parent.registerBean(Locks.class, () -> Locks.on(parent.getBean(KeyValueStore.class)));
        parent.refresh();
        new SpringApplicationBuilder(Applications.Starter.class)
            .parent(parent)
            .web(WebApplicationType.NONE)
            .registerShutdownHook(false)
            .run("--holdfast.shutdown-timeout=10ms", "--spring.application.name=shop");
        assertTrue(parent.getBean(Locks.class).mutex("of-parent").tryAcquire().isPresent());
      }

      assertEquals(1, log.count("still held at shutdown", "of-parent"));
    }
  }

  @Test
  void shouldGiveTheParentsDrainTheLongerTimeoutOfAChild() throws Exception {
    var parent =
        Applications.start(
            Applications.Empty.class, Applications.MEMORY, "holdfast.shutdown-timeout=1ms");
    new SpringApplicationBuilder(Applications.Starter.class)
        .parent(parent)
        .web(WebApplicationType.NONE)
        .registerShutdownHook(false)
        .run("--holdfast.shutdown-timeout=1m");
    var mutex = parent.getBean(Locks.class).mutex("a");
    var closer = new Thread(parent::close);
    try (var held = mutex.tryAcquire().orElseThrow()) {
      var waiting = mutex.acquireAsync(Duration.ofMinutes(1));
      closer.start();
      Applications.await("the drain", waiting::isDone);
      closer.join(200);

      assertTrue(held.held());
    }
    closer.join();
  }
}
