package io.holdfast.nats;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.kv.InvalidArgumentException;
import io.holdfast.kv.KeyValueStore;
import io.holdfast.locks.Locks;
import io.holdfast.net.remote.RemoteOptions;
import io.holdfast.net.remote.RemoteStore;
import io.holdfast.simulation.support.NatsServerProcess;
import io.holdfast.testkit.Eventually;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executors;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests what is particular to mutexes on {@code nats-server}, if it is installed. */
@Timeout(60)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("extended")
class NatsServerLocksTest {
  private static final Duration TTL = Duration.ofSeconds(2);
  private static final Duration LONG = Duration.ofSeconds(30);

  private @Nullable NatsServerProcess server;
  private final List<AutoCloseable> open = new ArrayList<>();
  private Peer alice;
  private Peer bob;

  /** A process with a connection and locks of its own. */
  private record Peer(KeyValueStore store, Locks locks) {}

  @BeforeAll
  void serve(@TempDir Path directory) throws IOException {
    server = NatsServerProcess.startOrSkip(directory);
  }

  @AfterAll
  void stop() {
    if (server != null) {
      server.close();
    }
  }

  private NatsServerProcess server() {
    if (server == null) {
      throw new IllegalStateException("not started");
    }
    return server;
  }

  @BeforeEach
  void connect() throws InterruptedException {
    alice = peer("alice");
    bob = peer("bob");
  }

  @AfterEach
  void disconnect() throws Exception {
    for (int i = open.size() - 1; i >= 0; i--) {
      open.get(i).close();
    }
    open.clear();
  }

  private Peer peer(String name) throws InterruptedException {
    var store = RemoteStore.connect(RemoteOptions.to(server().url()).build());
    var locks = Locks.on(store, options -> options.owner(name).leaseTtl(TTL));
    open.add(store);
    open.add(locks);
    return new Peer(store, locks);
  }

  @Test
  void shouldKeepALockForLongerThanItsTimeToLive() throws Exception {
    var held = alice.locks.mutex("long").acquire(LONG);

    assertTrue(bob.locks.mutex("long").tryAcquire(TTL.multipliedBy(2)).isEmpty());

    assertTrue(held.held());
  }

  @Test
  void shouldDetectADeadlockAfterRenewals() throws Exception {
    var one = Executors.newSingleThreadExecutor();
    var other = Executors.newSingleThreadExecutor();
    try {
      one.submit(() -> alice.locks.mutex("x").acquire(LONG)).get();
      other.submit(() -> bob.locks.mutex("y").acquire(LONG)).get();
      var _ =
          List.of(
              one.submit(() -> alice.locks.mutex("y").acquire(LONG)),
              other.submit(() -> bob.locks.mutex("x").acquire(LONG)));
      Eventually.until(
          LONG, "a deadlock", () -> alice.locks.waitChain("x").deadlock().equals(Optional.of("x")));

      long before = bob.locks.status("x").revision();
      Eventually.until(
          LONG, "renewals of all four", () -> bob.locks.status("x").revision() >= before + 8);

      assertEquals(Optional.of("y"), bob.locks.waitChain("y").deadlock());
    } finally {
      one.shutdownNow();
      other.shutdownNow();
    }
  }

  @Test
  void shouldRejectALeaseTtlLongerThanTheBucketTtl() throws Exception {
    alice.locks.mutex("first").acquire(LONG).close();

    try (var slow = Locks.on(alice.store, options -> options.leaseTtl(TTL.plusSeconds(1)))) {
      var refused =
          assertThrows(InvalidArgumentException.class, () -> slow.mutex("second").acquire(LONG));

      assertTrue(
          String.valueOf(refused.getMessage())
              .contains("its ttl is 2s, shorter than that of the leases, 3s"));
    }
  }

  @Test
  void shouldRejectSemaphoresOnPlainNats() {
    var refused =
        assertThrows(
            InvalidArgumentException.class, () -> alice.locks.semaphore("pool", 2).tryAcquire());

    assertTrue(
        String.valueOf(refused.getMessage()).startsWith("semaphores need keys owned by a lease"));
  }
}
