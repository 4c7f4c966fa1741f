package io.holdfast.recipes;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.kv.Capabilities;
import io.holdfast.locks.Locks;
import io.holdfast.net.remote.RemoteOptions;
import io.holdfast.net.remote.RemoteStore;
import io.holdfast.shedlock.HoldfastLockProvider;
import io.holdfast.shedlock.ShedLockOptions;
import io.holdfast.simulation.support.NatsServerProcess;
import io.holdfast.testkit.Eventually;
import io.holdfast.testkit.OwnAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import net.javacrumbs.shedlock.core.LockConfiguration;
import net.javacrumbs.shedlock.core.SimpleLock;
import net.javacrumbs.shedlock.support.LockException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** What a service meets on plain NATS, also when it starts before the server. */
@Timeout(60)
@Tag("extended")
class RecipesOnNatsTest {
  private static final Duration LONG = Duration.ofSeconds(30);

  private static final ShedLockOptions LEASED = ShedLockOptions.DEFAULT.takeoverAfterLease();

  @TempDir Path directory;

  @Test
  void shouldServeCallsThatBeganBeforeTheServerWasUp() throws Exception {
    InetSocketAddress address = OwnAddress.choose().free(1).get(0);
    Path file =
        Files.writeString(
            directory.resolve("nats.conf"), "jetstream { store_dir: \"" + directory + "\" }");
    String url = "nats://" + address.getHostString() + ":" + address.getPort();
    try (var store = RemoteStore.connect(RemoteOptions.to(url).connectInBackground().build());
        var locks = Locks.on(store);
        var tasks = HoldfastLockProvider.on(store, LEASED)) {
      var mutex = locks.mutex("a").acquireAsync(LONG);
      var reader = locks.readWriteLock("b").readLock().acquireAsync(LONG);
      Eventually.until(LONG, "the first attempt", () -> locks.storeFailure().isPresent());
      try (var server = NatsServerProcess.startByFileOrSkip(file, address)) {
        try (var held = mutex.get()) {
          assertTrue(held.held());
        }
        String refusal = assertThrows(ExecutionException.class, reader::get).getMessage();
        assertTrue(refusal.contains("read-write locks") && refusal.contains(server.url()), refusal);
        tasks.lock(task(Duration.ZERO)).orElseThrow().unlock();
      }
    }
  }

  @Test
  void shouldRunShedLockTasks() throws Exception {
    try (var server = NatsServerProcess.startOrSkip(directory);
        var store = RemoteStore.connect(RemoteOptions.to(server.url()).build());
        var leased = HoldfastLockProvider.on(store, LEASED);
        var first = HoldfastLockProvider.on(store);
        var second = HoldfastLockProvider.on(store)) {
      var running = leased.lock(task(Duration.ZERO)).orElseThrow();
      assertEquals(Optional.empty(), second.lock(task(Duration.ZERO)));
      running.unlock();
      if (store.capabilities().perKeyTtl() == Capabilities.TtlPrecision.NONE) {
        var refusal = assertThrows(LockException.class, () -> first.lock(task(Duration.ZERO)));
        assertTrue(refusal.getMessage().contains("takeoverAfterLease"), refusal.getMessage());
        refusal = assertThrows(LockException.class, () -> leased.lock(task(LONG)));
        assertTrue(refusal.getMessage().contains("NATS 2.11"), refusal.getMessage());
        return;
      }

      running = first.lock(task(Duration.ZERO)).orElseThrow();
      assertEquals(1, store.bucket("locks-shedlock").keys().items().size());
      running.unlock();
      first.lock(task(LONG)).orElseThrow().extend(LONG, Duration.ZERO).orElseThrow().unlock();
      Duration minimum = Duration.ofMillis(1500);
      long start = System.nanoTime();
      first.lock(task(LONG)).orElseThrow().extend(LONG, minimum).orElseThrow().unlock();
      Eventually.until(
          LONG.dividedBy(2),
          "the next run",
          () -> {
            var next = second.lock(task(LONG));
            next.ifPresent(SimpleLock::unlock);
            return next.isPresent();
          });
      assertTrue(System.nanoTime() - start >= minimum.toNanos());
      assertEquals(Optional.empty(), first.lock(task(Duration.ZERO)));
    }
  }

  private static LockConfiguration task(Duration minimum) {
    return new LockConfiguration(Instant.now(), "report", LONG, minimum);
  }
}
