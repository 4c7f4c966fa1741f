package io.holdfast.locks.internal.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.kv.KeyValueStore;
import io.holdfast.kv.store.InMemoryStore;
import io.holdfast.locks.LocksOptions;
import io.holdfast.simulation.support.CallingThreads;
import java.time.Duration;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

class ShutdownDrainTest {
  private final CallingThreads threads = new CallingThreads();
  private final KeyValueStore store = InMemoryStore.open(threads);
  private final LockClient locks = client(1);

  private LockClient client(long seed) {
    return new LockClient(
        store, LocksOptions.on(threads).random(new SplittableRandom(seed)), () -> {});
  }

  @Test
  void shouldHandOverLocksReleasedDuringJvmShutdown() throws InterruptedException {
    var held = locks.mutex("a").acquire(Duration.ofSeconds(1));
    var waiting = client(2).mutex("a").acquireAsync(Duration.ofSeconds(1));
    var hook = new ShutdownDrain(locks, Duration.ofSeconds(30), Duration.ZERO);
    var shutdown = new Thread(hook::drain);

    shutdown.start();
    held.close();
    shutdown.join(30_000);

    assertTrue(waiting.join().held());
    assertFalse(shutdown.isAlive());
  }

  /** No timer runs here, so the drain does not end by itself. */
  @Test
  @Timeout(value = 30, unit = TimeUnit.SECONDS)
  void shouldNotDelayJvmExitBeyondTheDrainTimeout() throws InterruptedException {
    var held = locks.mutex("a").acquire(Duration.ofSeconds(1));

    new ShutdownDrain(locks, Duration.ofMillis(10), Duration.ofMillis(10)).drain();

    assertTrue(held.held());
  }

  @Test
  void shouldRegisterAndUnregisterTheShutdownHook() {
    var hook = new ShutdownDrain(locks, Duration.ZERO, Duration.ZERO);
    assertFalse(hook.unregister());

    hook.register();

    assertTrue(hook.unregister());
    assertEquals(false, hook.unregister());
  }
}
