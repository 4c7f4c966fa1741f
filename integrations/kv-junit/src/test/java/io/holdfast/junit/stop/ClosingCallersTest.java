package io.holdfast.junit.stop;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.kv.KeyValueStore;
import io.holdfast.locks.GuardedTask;
import io.holdfast.locks.Locks;
import io.holdfast.net.remote.RemoteOptions;
import io.holdfast.net.remote.RemoteStore;
import io.holdfast.node.HoldfastNode;
import io.holdfast.simulation.support.LogText;
import io.holdfast.testkit.Eventually;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Whichever threads close a client, none waits for itself, and stopped work is handed over. */
@Timeout(value = 40, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class ClosingCallersTest {
  private static final Duration LONG = Duration.ofMinutes(5);

  private HoldfastNode node;
  private KeyValueStore store;
  private Locks locks;

  @BeforeEach
  void connect() throws Exception {
    node = HoldfastNode.builder().memory().listen(0).start();
    store = RemoteStore.connect(RemoteOptions.to(node.url().orElseThrow()).build());
    locks = Locks.on(store, options -> options.leaseTtl(LONG).closeTimeout(LONG));
  }

  @AfterEach
  void disconnect() {
    store.close();
    node.close();
  }

  private void start(String name, GuardedTask<?, Exception> task, Runnable afterwards) {
    var started = new CompletableFuture<>();
    var section =
        new FutureTask<>(() ->
            locks
                .mutex(name)
                .whileHeld(
                    LONG,
                    held -> {
                      started.complete(null);
                      return task.run(held);
                    }));
    new Thread(
            () -> {
              section.run();
              afterwards.run();
            })
        .start();
    started.join();
  }

  private static boolean awaitInterrupt() throws InterruptedException {
    new CountDownLatch(1).await();
    return true;
  }

  private static Thread startAndAwaitBlocking(Runnable closing) throws Exception {
    var thread = new Thread(closing);
    thread.start();
    Eventually.until(
        LONG, "the closer waits or ends", () -> thread.getState() != Thread.State.RUNNABLE);
    return thread;
  }

  private void assertFree(String name) throws InterruptedException {
    try (var rival = Locks.on(node.store())) {
      assertTrue(rival.holder(name).isEmpty(), name);
    }
  }

  /** The manual's example. */
  private boolean shutDown() throws Exception {
    try {
      locks.drain(Duration.ofSeconds(20));
    } finally {
      locks.close();
      store.close();
    }
    return true;
  }

  @Test
  void shouldLetATaskFinishDuringADrain() throws Exception {
    var end = new CompletableFuture<>();
    var stillHeld = new CompletableFuture<Boolean>();
    start(
        "a",
        held -> {
          end.get();
          return stillHeld.complete(held.held());
        },
        () -> {});
    var closer = startAndAwaitBlocking(new FutureTask<>(this::shutDown));

    end.complete(null);
    closer.join();

    assertTrue(stillHeld.get());
    assertFree("a");
  }

  @Test
  void shouldHandOverBeforeTheTasksThreadClosesTheStore() throws Exception {
    start("a", held -> awaitInterrupt(), store::close);

    locks.close();

    assertFree("a");
  }

  @Test
  void shouldWarnBeforeALongCloseLetsTheLeaseExpire() throws Exception {
    locks.close();
    Duration ttl = Duration.ofSeconds(5);
    locks = Locks.on(store, options -> options.leaseTtl(ttl).safetyMargin(0.5).closeTimeout(LONG));
    var end = new CompletableFuture<>();
    start("a", held -> end.join(), () -> {});

    try (var log = new LogText();
        var rival = Locks.on(node.store())) {
      var closer = startAndAwaitBlocking(locks::close);
      Eventually.until(LONG, "the warning", () -> log.lines("under the locks [a]") > 0);
      boolean stillTaken = rival.holder("a").isPresent();
      end.complete(null);
      closer.join();

      assertTrue(stillTaken, "the lease expired before the warning");
      assertEquals(1, log.lines("under the locks [a]"), log.all());
    }
  }

  @Test
  void shouldHandOverBeforeASecondCallerClosesTheStore() throws Exception {
    var end = new CompletableFuture<>();
    start("a", held -> end.join(), () -> {});
    startAndAwaitBlocking(locks::close);
    locks.closeAsync().get();
    var second =
        startAndAwaitBlocking(() -> {
          locks.close();
          store.close();
        });

    end.complete(null);
    second.join();

    assertFree("a");
  }

  @Test
  void shouldNotBlockTasksThatCloseTheClientWhenTheyAreInterrupted() throws Exception {
    GuardedTask<Boolean, Exception> task =
        held -> {
          try {
            return awaitInterrupt();
          } finally {
            locks.close();
          }
        };
    start("a", task, () -> {});
    start("b", task, () -> {});

    locks.close();

    assertFree("a");
    assertFree("b");
  }

  @Test
  void shouldNotBlockAListenerThatPrecedesTheCancellation() {
    var started = new CompletableFuture<>();
    var stage = new CompletableFuture<>();
    var _ =
        locks
            .mutex("a")
            .whileHeldAsync(
                LONG,
                held -> {
                  held.onLost(reason -> locks.close());
                  started.complete(null);
                  return stage;
                });
    started.join();

    locks.close();

    assertTrue(stage.isCancelled());
  }
}
