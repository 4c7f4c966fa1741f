package io.holdfast.locks;

import static io.holdfast.locks.LockWorld.TTL;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.holdfast.kv.Bucket;
import io.holdfast.kv.BucketConfig;
import io.holdfast.kv.Bytes;
import io.holdfast.kv.Condition;
import io.holdfast.kv.Operation;
import io.holdfast.kv.Transaction;
import io.holdfast.kv.Transaction.Result;
import io.holdfast.kv.WrongRevisionException;
import io.holdfast.locks.fencing.FencedBucket;
import io.holdfast.simulation.support.ForwardingBucket;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

class GuardedBucketTest {
  private static final Transaction WRITE =
      Transaction.always().then(Operation.Put.of("balance", Bytes.utf8("10"))).build();

  private final LockWorld world = new LockWorld(5);
  private final LockWorld.Peer alice = world.peer("alice");

  @Test
  void shouldWriteWhileTheLockIsHeld() {
    var held = alice.acquire("a");

    assertInstanceOf(Result.Committed.class, commit(world.bucket(), held));

    assertEquals(Optional.of("10"), balance());
  }

  @Test
  void shouldRejectAWriteAfterReleaseDuringTheMinimumHoldTime() {
    var held =
        world.get(alice.locks.mutex("a").atLeast(TTL.multipliedBy(2)).acquireAsync(LockWorld.LONG));
    assertEquals(ReleaseOutcome.RESTING, world.get(held.releaseAsync()));

    assertLost(world.bucket(), held);
  }

  /** No fence can do this: nobody has written with a later token, or even holds the lock. */
  @Test
  void shouldRejectAWriteAfterALossEvenIfNoSuccessorHasWritten() {
    var held = alice.acquire("a");
    alice.link.cut();
    world.time.advance(TTL.multipliedBy(2));

    var lost = assertLost(world.bucket(), held);

    assertEquals(held.token(), lost.token());
    assertEquals(Optional.empty(), balance());
  }

  @Test
  void shouldWriteNothingWhenTheLockIsLostJustBeforeTheWrite() {
    var held = alice.acquire("a");
    var holder = world.get(alice.locks.statusAsync("a")).holder().orElseThrow();
    var bucket = world.bucket();

    assertLost(before(bucket, () -> alice.locks.evictAsync("a", holder)), held);

    assertEquals(Optional.empty(), balance());
  }

  /** In that bucket, another lock is held at exactly this lock's revision. */
  @Test
  void shouldWriteNothingWhenTheBucketIsRecreatedJustBeforeTheWrite() {
    var held = alice.acquire("a");
    var bob = world.peer("bob");

    assertLost(
        before(
            world.bucket(),
            () ->
                world
                    .store
                    .deleteBucketAsync("locks")
                    .thenCompose(gone -> bob.locks.mutex("a").acquireAsync(TTL))
                    .thenAccept(
                        other -> assertEquals(held.token().revision(), other.token().revision()))),
        held);

    assertEquals(Optional.empty(), balance());
  }

  @Test
  void shouldWriteDespiteAConcurrentUpdateOfTheLockValue() {
    var held = alice.acquire("a");
    world.get(held.updateValueAsync(Bytes.utf8("first")));
    var bucket = before(world.bucket(), () -> held.updateValueAsync(Bytes.utf8("second")));

    assertInstanceOf(Result.Committed.class, commit(bucket, held));
  }

  /** It is held throughout, so no loss is reported. */
  @Test
  void shouldFailWhenTheLockValueChangesOnEveryAttempt() {
    var held = alice.acquire("a");
    var shown = new AtomicInteger();
    var bucket =
        before(
            world.bucket(),
            Integer.MAX_VALUE,
            () -> held.updateValueAsync(Bytes.utf8("change " + shown.incrementAndGet())));

    var failure = assertThrows(CompletionException.class, () -> commit(bucket, held));

    assertInstanceOf(WrongRevisionException.class, failure.getCause());
    assertEquals(8, shown.get());
    assertEquals(Optional.empty(), balance());
  }

  @Test
  void shouldReportTheIndexOfTheCallersFailedCondition() {
    var held = alice.acquire("a");
    var ifThere =
        Transaction.when(new Condition.KeyLive("lock.a"))
            .and(new Condition.KeyLive("balance"))
            .then(Operation.Put.of("balance", Bytes.utf8("10")))
            .build();

    var result = world.get(new GuardedBucket(world.bucket(), held).commitAsync(ifThere));

    assertEquals(1, assertInstanceOf(Result.Refused.class, result).conditionIndex());
  }

  /** In another bucket only the token helps, and only once the later holder has written. */
  @Test
  void shouldRejectAStaleTokenInAnotherBucketAfterANewerHolderWrites() {
    var held = alice.acquire("a");
    alice.link.cut();
    var later = world.peer("bob").acquire("a");
    var data =
        new FencedBucket(world.get(world.store.createBucketAsync(BucketConfig.of("accounts"))));

    world.get(data.putAsync("balance", held.token(), Bytes.utf8("late, and nobody can know")));
    world.get(data.putAsync("balance", later.token(), Bytes.utf8("10")));

    assertThrows(
        CompletionException.class,
        () -> world.get(data.putAsync("balance", held.token(), Bytes.utf8("later still"))));
  }

  private Result commit(Bucket bucket, MutexHandle held) {
    return world.get(new GuardedBucket(bucket, held).commitAsync(WRITE));
  }

  private LockLostException assertLost(Bucket bucket, MutexHandle held) {
    var failure = assertThrows(CompletionException.class, () -> commit(bucket, held));
    return assertInstanceOf(LockLostException.class, failure.getCause());
  }

  private Optional<String> balance() {
    return world.get(world.bucket().getAsync("balance")).map(entry -> entry.value().utf8());
  }

  /** Wraps {@code bucket} to run {@code event} just before the first transaction. */
  private static Bucket before(Bucket bucket, Supplier<CompletionStage<?>> event) {
    return before(bucket, 1, event);
  }

  /** The same for the first {@code times} transactions. */
  private static Bucket before(Bucket bucket, int times, Supplier<CompletionStage<?>> event) {
    var begun = new AtomicInteger();
    return new ForwardingBucket(bucket) {
      @Override
      public CompletionStage<Transaction.Result> commitAsync(Transaction transaction) {
        return begun.getAndIncrement() < times
            ? event.get().thenCompose(done -> bucket.commitAsync(transaction))
            : bucket.commitAsync(transaction);
      }
    };
  }
}
