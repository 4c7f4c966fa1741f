package io.holdfast.spring;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.holdfast.election.Leadership;
import io.holdfast.node.HoldfastNode;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.context.event.EventListener;
import org.springframework.core.annotation.Order;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;
import reactor.core.publisher.Mono;

/** What scheduled methods and listeners see when the leader changes. */
@Timeout(60)
@Tag("extended")
class LeaderChangeTest {
  private static final List<String> events = new CopyOnWriteArrayList<>();

  private final HoldfastNode node = HoldfastNode.builder().memory().listen(0).start();

  @AfterEach
  void stop() {
    node.close();
    events.clear();
  }

  @EnableScheduling
  static class Daily {
    private static final long DAY = 86_400_000;

    @Scheduled(fixedDelay = DAY)
    @LeaderOnly
    public void delayed() {
      events.add("delay");
    }

    @Scheduled(fixedRate = DAY)
    @LeaderOnly
    public void regular() {
      events.add("rate");
    }

    @Scheduled(fixedDelay = DAY)
    @LeaderOnly
    public Mono<Void> reactive() {
      return Mono.fromRunnable(() -> events.add("mono"));
    }

    @Scheduled(fixedDelay = DAY, initialDelay = DAY)
    @LeaderOnly
    public void notDue() {
      events.add("not due");
    }

    @LeaderOnly
    public void notScheduled() {
      events.add("not scheduled");
    }

    /** The scheduler's single thread reaches this after the first calls of the others. */
    @Scheduled(fixedDelay = DAY, initialDelay = 300)
    public void afterThem() {
      events.add("started");
    }
  }

  @Test
  void shouldRepeatASkippedPeriodicCallAfterTheElection() throws Exception {
    var old = Applications.start(Daily.class, Applications.url(node), "holdfast.owner=old");
    Applications.await("the first runs", () -> events.size() == 4);
    events.clear();

    try (var next = Applications.start(Daily.class, Applications.url(node), "holdfast.owner=new")) {
      next.getBean(Daily.class).notScheduled();
      Applications.await("the skipped calls", () -> events.contains("started"));
      assertEquals(List.of("started"), events);
      old.close();

      Applications.await("the repeated calls", () -> events.size() >= 4);
    }
    assertEquals(List.of("delay", "mono", "rate", "started"), events.stream().sorted().toList());
  }

  static class Poller {
    final CompletableFuture<Leadership> term = new CompletableFuture<>();
    final CompletableFuture<Void> unblocked = new CompletableFuture<>();

    @EventListener
    @Order(2)
    void follow(LeadershipEvent event) {
      events.add(event.getClass().getSimpleName());
      term.complete(event.term());
    }
  }

  static class BehindAFailure extends Poller {
    @EventListener(LeadershipEvent.Revoked.class)
    @Order(1)
    void audit() {
      throw new IllegalStateException("the database is down");
    }
  }

  static class BehindASlowEnd extends Poller {
    @EventListener(LeadershipEvent.Revoked.class)
    @Order(1)
    void flush() {
      unblocked.join();
    }
  }

  static class BeforeASlowStart extends Poller {
    @EventListener(LeadershipEvent.Granted.class)
    @Order(3)
    void load() {
      unblocked.join();
    }
  }

  @ParameterizedTest
  @ValueSource(classes = {BehindAFailure.class, BehindASlowEnd.class, BeforeASlowStart.class})
  void shouldNotifyEveryListenerOfTheEndOfATerm(Class<? extends Poller> type) throws Exception {
    try (var context = Applications.start(type, Applications.url(node))) {
      Poller poller = context.getBean(type);
      Leadership term = poller.term.get();

      term.resign();

      try {
        Applications.await("the end of the term", () -> events.size() >= 2);
        assertEquals(List.of("Granted", "Revoked"), List.copyOf(events).subList(0, 2));
        assertFalse(term.isLeader());
      } finally {
        poller.unblocked.complete(null);
      }
    }
  }
}
