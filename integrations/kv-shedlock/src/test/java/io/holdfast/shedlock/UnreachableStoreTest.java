package io.holdfast.shedlock;

import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.kv.KeyValueStore;
import io.holdfast.kv.UnavailableException;
import io.holdfast.testkit.Eventually;
import io.holdfast.testkit.internal.ForwardingStore;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import net.javacrumbs.shedlock.support.LockException;
import org.junit.jupiter.api.Test;

/** Tests that an unreachable store is not reported to ShedLock as a held lock. */
class UnreachableStoreTest {
  private static final Duration MINUTE = Duration.ofMinutes(1);
  private static final Duration TIMEOUT = Duration.ofSeconds(30);

  private final Fleet fleet = new Fleet();

  /** Returns a store that opens buckets only {@code times} times. */
  private KeyValueStore opening(int times) {
    var opened = new AtomicInteger();
    return new ForwardingStore(fleet.store) {
      @Override
      protected <T> CompletionStage<T> send(Supplier<CompletionStage<T>> request) {
        return opened.getAndIncrement() >= times
            ? CompletableFuture.failedStage(new UnavailableException("no server"))
            : request.get();
      }
    };
  }

  @Test
  void shouldThrowALockExceptionWhenTheStoreStaysUnreachable() throws Exception {
    var instance = fleet.instance(opening(0));

    var caller = new AtomicReference<Thread>();
    var answer =
        CompletableFuture.supplyAsync(
            () -> {
              caller.set(Thread.currentThread());
              return instance.provider.lock(Fleet.asked(Fleet.LOCK, MINUTE, MINUTE));
            });
    // Time does not advance until it has sent its request and is waiting.
    Eventually.until(
        TIMEOUT,
        "the call to wait",
        () -> caller.get() != null && caller.get().getState() == Thread.State.WAITING);
    long began = System.nanoTime();
    while (!answer.isDone()) {
      assertTrue(System.nanoTime() - began < TIMEOUT.toNanos(), "no answer");
      fleet.time.advance(Duration.ofMillis(100));
    }

    var failure = assertThrows(CompletionException.class, answer::join);
    var refusal = assertInstanceOf(LockException.class, failure.getCause());
    assertInstanceOf(UnavailableException.class, refusal.getCause());
    assertTrue(
        String.valueOf(refusal.getMessage())
            .startsWith("lock 'report 1.5*' could not be acquired: "),
        refusal::toString);
  }

  /** It opens or creates the bucket once for the mutex, and once for the minimum hold time. */
  @Test
  void shouldReleaseTheLockIfTheMinimumHoldTimeCannotBeStored() {
    var instance = fleet.instance(opening(2));

    assertThrows(LockException.class, () -> instance.begin(MINUTE, MINUTE));

    assertTrue(fleet.instance().mayBegin());
  }
}
