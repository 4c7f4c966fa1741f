package io.holdfast.cli.held;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assertions.fail;

import io.holdfast.kv.FencingToken;
import io.holdfast.kv.store.InMemoryStore;
import io.holdfast.kv.time.ThreadScheduler;
import io.holdfast.locks.HoldState;
import io.holdfast.locks.Locks;
import io.holdfast.locks.LocksOptions;
import io.holdfast.locks.MutexHandle;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests a signal that arrives just as the command exits. */
@Timeout(60)
class ShutdownHookTest {
  @Test
  void shouldNotThrowWhenEverythingIsAlreadyClosed() {
    var scheduler = ThreadScheduler.create("shutdown-hook-test");
    var store = InMemoryStore.open(scheduler);
    var locks = Locks.on(store, LocksOptions.on(scheduler));
    locks.close();
    store.close();
    scheduler.close();
    var gate = new StartGate<ChildProcess>();

    assertDoesNotThrow(() -> ShutdownHook.end(gate, Duration.ofSeconds(5), locks::close));
    assertEquals(
        Optional.empty(),
        gate.start(() -> fail("a command was started behind the signal")),
        "started behind the signal");
  }

  @Test
  void shouldStopAStartingCommandBeforeReleasingTheLock() throws Exception {
    try (var scheduler = ThreadScheduler.create("shutdown-hook-test");
        var store = InMemoryStore.open(scheduler)) {
      var locks = Locks.on(store, LocksOptions.on(scheduler));
      MutexHandle held = locks.mutex("deploy").acquire(Duration.ofSeconds(30));
      var gate = new StartGate<ChildProcess>();
      var starting = new CountDownLatch(1);
      var signalled = new CountDownLatch(1);
      var main =
          CompletableFuture.supplyAsync(
              () -> gate.start(() -> slowly(starting, signalled, held.token())).orElseThrow());
      starting.await();
      var exitedAtRelease = new AtomicBoolean();
      Runnable release =
          () -> {
            exitedAtRelease.set(!main.join().hasProcesses());
            locks.close();
          };
      var hook = new Thread(() -> ShutdownHook.end(gate, Duration.ofSeconds(5), release), "hook");
      hook.start();
      while (hook.getState() != Thread.State.BLOCKED) {
        assertTrue(hook.isAlive(), "it did not wait for the start");
        Thread.onSpinWait();
      }
      assertEquals(new HoldState.Held(), held.state(), "given back while a command starts");
      signalled.countDown();

      int status = main.get().waitFor();
      hook.join();

      assertEquals(128 + 15, status, "the command was not ended by SIGTERM");
      assertTrue(exitedAtRelease.get(), "the lock was released while the command ran");
    }
  }

  private static ChildProcess slowly(
      CountDownLatch starting, CountDownLatch signalled, FencingToken token) {
    starting.countDown();
    try {
      signalled.await();
    } catch (InterruptedException e) {
      throw new AssertionError(e);
    }
    return ChildProcess.start(
        List.of("sleep", "60"), "HOLDFAST_LOCK", "deploy", token, Duration.ofSeconds(1));
  }
}
