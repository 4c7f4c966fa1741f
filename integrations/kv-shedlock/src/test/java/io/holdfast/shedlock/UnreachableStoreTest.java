package io.holdfast.shedlock;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.kv.Bytes;
import io.holdfast.kv.Consistency;
import io.holdfast.kv.Entry;
import io.holdfast.kv.KeyValueStore;
import io.holdfast.kv.Transaction;
import io.holdfast.kv.UnavailableException;
import io.holdfast.kv.WriteOptions;
import io.holdfast.simulation.support.ForwardingBucket;
import io.holdfast.simulation.support.ForwardingStore;
import io.holdfast.testkit.Eventually;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;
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
        CompletableFuture.supplyAsync(() -> {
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

  /** Returns a store whose requests for task keys are applied, or not, and then fail. */
  private KeyValueStore failing(AtomicBoolean down, boolean applied) {
    return new ForwardingStore(
        fleet.store,
        bucket ->
            new ForwardingBucket(bucket) {
              @Override
              public CompletionStage<Long> createAsync(
                  String key, Bytes value, WriteOptions options) {
                return send(key, () -> super.createAsync(key, value, options));
              }

              @Override
              public CompletionStage<Optional<Entry>> getAsync(
                  String key, Consistency consistency) {
                return send(key, () -> super.getAsync(key, consistency));
              }

              @Override
              public CompletionStage<Transaction.Result> commitAsync(Transaction write) {
                return send(write.operations().get(0).key(), () -> super.commitAsync(write));
              }

              private <T> CompletionStage<T> send(
                  String key, Supplier<CompletionStage<T>> request) {
                if (!down.get() || !key.startsWith("shedlock.")) {
                  return request.get();
                }
                CompletionStage<?> sent = applied ? request.get() : CompletableFuture.allOf();
                return sent.thenCompose(
                    reply -> CompletableFuture.failedStage(new UnavailableException("no reply")));
              }
            });
  }

  @Test
  void shouldRetryAnUnlockInTheBackground() {
    var down = new AtomicBoolean();
    var lock = fleet.instance(failing(down, false)).begin(Duration.ofHours(1), Duration.ZERO);

    down.set(true);
    lock.orElseThrow().unlock();
    fleet.time.advance(MINUTE);
    assertFalse(fleet.instance().mayBegin());
    down.set(false);
    fleet.time.advance(TIMEOUT);

    assertTrue(fleet.instance().mayBegin());
  }

  @Test
  void shouldRemoveTheKeyOfATaskThatDidNotStart() {
    var down = new AtomicBoolean();
    var instance = fleet.instance(failing(down, true));
    assertTrue(instance.mayBegin());

    down.set(true);
    assertThrows(LockException.class, () -> instance.begin(Duration.ofHours(1), MINUTE));
    down.set(false);
    fleet.time.advance(TIMEOUT);

    assertTrue(fleet.instance().mayBegin());
  }
}
