package io.holdfast.election;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.kv.BucketConfig;
import io.holdfast.kv.Bytes;
import io.holdfast.kv.Capabilities;
import io.holdfast.kv.InvalidArgumentException;
import io.holdfast.kv.KeyValueStore;
import io.holdfast.kv.UnavailableException;
import io.holdfast.kv.store.InMemoryStore;
import io.holdfast.locks.Locks;
import io.holdfast.simulation.SimulatedWorld;
import io.holdfast.testkit.Eventually;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Blocking tasks on real threads. Each step waits for the one before. */
@Tag("G50")
@Timeout(60)
@Tag("extended")
class PartitionTaskTest {
  private static final Duration TTL = Duration.ofSeconds(4);

  private final KeyValueStore store = InMemoryStore.open();
  private final SimpleMeterRegistry meters = new SimpleMeterRegistry();
  private final Partitions partitions =
      Partitions.on(store, options -> options.leaseTtl(TTL).meters(meters));
  private final PartitionSet set = partitions.of("tenants", List.of("acme"));
  private final BlockingQueue<String> events = new LinkedBlockingQueue<>();

  @AfterEach
  void close() {
    partitions.close();
    store.close();
  }

  private static void awaitInterrupt() {
    assertThrows(InterruptedException.class, () -> new CountDownLatch(1).await());
  }

  @Test
  void shouldHandOverAPartitionOnlyAfterItsTaskReturns() throws Exception {
    var mayReturn = new CountDownLatch(1);
    var first =
        set.run((tenant, hold) -> {
          events.add("first runs " + tenant);
          awaitInterrupt();
          mayReturn.await();
          events.add("first returns, held: " + hold.held());
        });
    assertEquals("first runs acme", events.take());
    assertEquals(first.id(), partitions.owner("tenants", "acme").orElseThrow().member());
    var second =
        set.run((tenant, hold) -> {
          events.add("second runs");
          awaitInterrupt();
        });

    var closed = first.closeAsync();
    awaitSuccessor();
    mayReturn.countDown();

    assertEquals("first returns, held: true", events.take());
    assertEquals("second runs", events.take());
    closed.get();
    assertEquals(Set.of("acme"), second.owned());
  }

  @Test
  void shouldInterruptAStoppingTaskAgainIfItsPartitionLockIsLost() throws Exception {
    var worker =
        set.run((tenant, hold) -> {
          events.add("runs");
          awaitInterrupt();
          events.add("saves");
          awaitInterrupt();
          events.add("held: " + hold.held());
        });
    assertEquals("runs", events.take());
    worker.remove("acme");
    assertEquals("saves", events.take());

    try (var locks = Locks.on(store, options -> options.bucket(Partitions.BUCKET))) {
      assertTrue(locks.evict("tenants/acme", locks.holder("tenants/acme").orElseThrow()));
    }

    assertEquals("held: false", events.take());
  }

  @Test
  void shouldRetryAFailingTaskWithoutReleasingItsPartition() throws Exception {
    set.run((tenant, hold) -> {
      events.add(hold.token().toString());
      throw new IllegalStateException("planted");
    });

    assertEquals(1, Set.copyOf(List.of(events.take(), events.take(), events.take())).size());
    assertTrue(meters.get("holdfast.partitions.failures").counter().count() >= 2);
  }

  @Test
  void shouldLetACallFinishBeforeItsPartitionMoves() throws Exception {
    var mayReturn = new CountDownLatch(1);
    var worker =
        set.repeat((tenant, hold) -> {
          events.add("call");
          mayReturn.await();
          events.add("held: " + hold.held());
          return true;
        });
    assertEquals("call", events.take());
    assertEquals(List.of(worker), partitions.workers());

    var closed = worker.closeAsync();
    set.run((tenant, hold) -> awaitInterrupt());
    awaitSuccessor();
    mayReturn.countDown();

    closed.get();
    assertEquals(List.of("held: true"), List.copyOf(events));
  }

  private void awaitSuccessor() throws Exception {
    try (var locks = Locks.on(store, options -> options.bucket(Partitions.BUCKET))) {
      Eventually.until(
          Duration.ofSeconds(30),
          "the second worker waits",
          () -> !locks.statusAsync("tenants/acme").join().waiters().isEmpty());
    }
  }

  @Test
  void shouldInterruptAnOverdueCallUntilItReturns() throws Exception {
    var worker =
        set.gracePeriod(Duration.ofMillis(20))
            .repeat((tenant, hold) -> {
              events.add("call");
              awaitInterrupt();
              awaitInterrupt();
              awaitInterrupt();
              return events.add("returns");
            });
    assertEquals("call", events.take());

    worker.closeAsync().get();

    assertEquals(List.of("returns"), List.copyOf(events));
  }

  @Test
  void shouldEndAnOverdueTaskThatLoopsOnItsHoldAndSwallowsInterrupts() throws Exception {
    var worker =
        set.gracePeriod(Duration.ofMillis(20))
            .run((tenant, hold) -> {
              events.add("runs");
              while (hold.held()) {
                awaitInterrupt();
              }
              events.add("is taken: " + isTaken());
            });
    assertEquals("runs", events.take());

    worker.remove("acme");

    assertEquals("is taken: true", events.take());
    Eventually.until(Duration.ofSeconds(30), "it is released", () -> !isTaken());
  }

  private boolean isTaken() {
    return partitions.ownerAsync("tenants", "acme").join().isPresent();
  }

  @Test
  void shouldShareABoundedPoolAmongBusyPartitions() throws Exception {
    var names = IntStream.range(0, 50).mapToObj(i -> "p" + i).toList();
    var active = new AtomicInteger();
    var most = new AtomicInteger();
    var full = new CountDownLatch(3);
    var calls = new ConcurrentHashMap<String, Integer>();
    partitions
        .of("many", names)
        .maxConcurrentCalls(3)
        .repeat(
            Duration.ofDays(1),
            (partition, hold) -> {
              most.accumulateAndGet(active.incrementAndGet(), Math::max);
              full.countDown();
              full.await();
              active.decrementAndGet();
              return calls.merge(partition, 1, Integer::sum) < 20;
            });

    Eventually.until(
        Duration.ofSeconds(30),
        "each partition runs until it is idle",
        () -> names.stream().allMatch(name -> calls.getOrDefault(name, 0) == 20));
    assertEquals(3, most.get());
  }

  @Test
  void shouldLetAStoppingTaskSaveThroughTheStore() throws Exception {
    var positions = store.openOrCreateBucket(BucketConfig.of("positions"));
    var worker =
        set.runUntilStopped((tenant, hold, stop) -> {
          events.add("runs");
          Eventually.until(Duration.ofSeconds(30), "it is asked to stop", stop::requested);
          positions.put(tenant, Bytes.utf8("held: " + hold.held()));
        });
    assertEquals("runs", events.take());

    worker.closeAsync().get();

    assertEquals("held: true", positions.get("acme").orElseThrow().value().utf8());
  }

  @Test
  void shouldLetATaskCloseItsOwnWorker() throws Exception {
    var worker = new CompletableFuture<PartitionWorker>();
    worker.complete(
        set.run((tenant, hold) -> {
          worker.join().close();
          events.add("closed");
        }));

    assertEquals("closed", events.take());
    worker.join().closeAsync().get();
    assertEquals(Set.of(), partitions.owners("tenants").keySet());
  }

  @Test
  void shouldRejectInvalidArgumentsWithoutLosingOwnedPartitions() throws Exception {
    var worker = set.run((tenant, hold) -> awaitInterrupt());
    var tooMany = IntStream.range(0, 6000).mapToObj(i -> "x".repeat(100) + i).toList();

    assertThrows(InvalidArgumentException.class, () -> partitions.of("a/b", List.of()));
    assertThrows(InvalidArgumentException.class, () -> partitions.of("a", List.of("")));
    assertThrows(InvalidArgumentException.class, () -> set.as("", TTL));
    assertThrows(InvalidArgumentException.class, () -> set.maxConcurrentCalls(0));
    assertThrows(InvalidArgumentException.class, () -> set.gracePeriod(Duration.ZERO));
    assertThrows(InvalidArgumentException.class, () -> set.repeat(Duration.ZERO, (p, h) -> true));
    assertThrows(InvalidArgumentException.class, () -> set.as("a", TTL.negated()));
    assertThrows(InvalidArgumentException.class, () -> worker.add("x".repeat(500)));
    assertThrows(InvalidArgumentException.class, () -> worker.add("a\uD800"));
    assertThrows(InvalidArgumentException.class, () -> set.as("\uDC00", TTL));
    assertThrows(InvalidArgumentException.class, () -> worker.update(tooMany));
    Eventually.until(
        Duration.ofSeconds(30), "it owns acme", () -> worker.owned().equals(Set.of("acme")));
  }

  @Test
  void shouldRefuseAWorkerAfterClose() {
    partitions.close();

    assertThrows(UnavailableException.class, () -> set.run((tenant, hold) -> {}));
  }

  @Test
  void shouldRejectAPlainNatsServerAsTheStore() {
    var plain = SimulatedWorld.of(1).client("a").plainStore(Capabilities.TtlPrecision.NONE);

    var refusal = assertThrows(InvalidArgumentException.class, () -> Partitions.on(plain));

    assertTrue(refusal.getMessage().startsWith("partitions need"), refusal.getMessage());
  }

  @Test
  void shouldCompleteAWorkersCloseFutureAfterItsClientHasClosed() throws Exception {
    var mayReturn = new CompletableFuture<Void>();
    CompletableFuture<Void> closed;
    try (var brief =
        Partitions.on(store, options -> options.closeTimeout(Duration.ofMillis(200)))) {
      var worker =
          brief
              .of("slow", List.of("acme"))
              .run((tenant, hold) -> {
                events.add("runs");
                mayReturn.join();
              });
      assertEquals("runs", events.take());
      closed = worker.closeAsync();
    }

    mayReturn.complete(null);

    assertNull(closed.get());
  }
}
