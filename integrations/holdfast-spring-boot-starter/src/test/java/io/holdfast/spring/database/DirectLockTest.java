package io.holdfast.spring.database;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeFalse;

import io.holdfast.kv.FencingToken;
import io.holdfast.locks.Hold;
import io.holdfast.locks.LockLostException;
import io.holdfast.locks.Mutex;
import io.holdfast.locks.MutexHandle;
import io.holdfast.locks.ThreadOwnedLock;
import io.holdfast.spring.Applications;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.event.TransactionPhase;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Schedulers;

/** Locks that an application takes and releases itself inside a transaction. */
@Timeout(60)
@Tag("G48")
@Tag("G49")
class DirectLockTest {
  private static final Duration WAIT = Duration.ofSeconds(20);

  private final String name = "direct:" + UUID.randomUUID();
  private final Mutex mutex = Bank.LOCKS.mutex(name);

  @BeforeEach
  void openAccount() {
    Bank.open(name);
  }

  private static void in(TransactionTemplate transactions, Executable work) {
    transactions.executeWithoutResult(status -> {
      try {
        work.execute();
      } catch (RuntimeException | Error e) {
        throw e;
      } catch (Throwable e) {
        throw new IllegalStateException(e);
      }
    });
  }

  private static void in(PlatformTransactionManager manager, Executable work) {
    in(new TransactionTemplate(manager), work);
  }

  private static boolean isHeld(String lock) {
    return Bank.LOCKS.holderAsync(lock).join().isPresent();
  }

  private void lose(Hold hold) {
    Bank.LOCKS.evictAsync(name, Bank.LOCKS.holderAsync(name).join().orElseThrow()).join();
    hold.lost().toCompletableFuture().join();
  }

  private Mono<Void> underLock(Access access, Mono<Void> work) {
    if (access == Access.R2DBC) {
      return Mono.usingWhen(
          Mono.fromFuture(() -> mutex.acquireAsync(WAIT)),
          held -> work,
          held -> Mono.fromFuture(held.releaseAsync()));
    }
    return Mono.using(() -> mutex.acquire(WAIT), held -> work, Hold::close);
  }

  @ParameterizedTest
  @EnumSource
  void shouldLoseNoUpdateIfTheReleasePrecedesTheCommit(Access access) {
    Mono<Void> pause = access.pause(Duration.ofMillis(5));
    Mono<Void> call =
        access.transaction(pause.then(underLock(access, access.increment(name, 0))).then(pause));
    Flux.range(0, 12).flatMap(i -> call.subscribeOn(Schedulers.boundedElastic()), 4).blockLast();
    assertEquals(12, Bank.balance(name));
  }

  @ParameterizedTest
  @EnumSource
  void shouldLetATransactionTakeItsLockAgain(Access access) throws Exception {
    Mono<Void> once = underLock(access, access.increment(name, 0));
    access.transaction(once.then(once)).block();
    assertEquals(2, Bank.balance(name));
    Applications.await("the release", () -> !isHeld(name));
  }

  @Test
  void shouldRefuseAnAsynchronousCallForALockThatTheThreadsTransactionKeeps() throws Exception {
    var shared = Bank.LOCKS.readWriteLock(name);
    Mono<Void> increment = Access.JDBC.increment(name, 0);
    in(
        Managers.JDBC,
        () -> {
          mutex.acquire(WAIT).close();
          shared.writeLock().acquire(WAIT).close();
          increment.block();

          assertThrows(IllegalStateException.class, () -> mutex.acquireAsync(WAIT));
          assertThrows(IllegalStateException.class, () -> shared.readLock().acquireAsync(WAIT));
          var both = Bank.LOCKS.multiLock(name, name + "b");
          assertThrows(IllegalStateException.class, both::tryAcquireAsync);
        });
    assertEquals(1, Bank.balance(name));
    assertFalse(isHeld(name));
  }

  @Test
  void shouldLetAsynchronousCallsOfOneTransactionFollowEachOther() {
    in(
        Managers.JDBC,
        () -> {
          MutexHandle first = mutex.acquireAsync(WAIT).join();
          first.close();
          try (MutexHandle second = mutex.acquireAsync(WAIT).join()) {
            assertEquals(first.token(), second.token());
          }
        });
  }

  @Test
  void shouldRefuseAnAsynchronousCallWhileTheTransactionThatKeepsTheLockIsSuspended() {
    var outside = new TransactionTemplate(Managers.JDBC);
    outside.setPropagationBehavior(TransactionDefinition.PROPAGATION_NOT_SUPPORTED);
    in(
        Managers.JDBC,
        () -> {
          mutex.acquire(WAIT).close();
          assertThrows(
              IllegalStateException.class,
              () -> in(outside, () -> mutex.acquireAsync(WAIT).join()));
        });
  }

  @ParameterizedTest(name = "first call blocks: {0}")
  @ValueSource(booleans = {true, false})
  void shouldStartWorkOnlyAfterTheCommitOfATransactionThatBeganAfterTheRequest(boolean blocks)
      throws Exception {
    var inner = new TransactionTemplate(Managers.JDBC);
    inner.setPropagationBehavior(TransactionDefinition.PROPAGATION_REQUIRES_NEW);
    var seen = new AtomicReference<CompletableFuture<Integer>>();
    in(
        Managers.JDBC,
        () -> {
          Hold held = blocks ? mutex.acquire(WAIT) : mutex.acquireAsync(WAIT).join();
          seen.set(
              mutex.whileHeldAsync(
                  WAIT, _ -> CompletableFuture.supplyAsync(() -> Bank.balance(name))));
          in(
              inner,
              () -> {
                try (held) {
                  Access.JDBC.increment(name, 0).block();
                }
                assertThrows(
                    TimeoutException.class, () -> seen.get().get(500, TimeUnit.MILLISECONDS));
              });
        });
    assertEquals(1, seen.get().get());
  }

  @Test
  void shouldStartWorkThatWasRequestedUnderTheLockOnlyAfterTheCommit() throws Exception {
    var seen = new AtomicReference<CompletableFuture<Integer>>();
    in(
        Managers.JDBC,
        () -> {
          try (Hold held = mutex.acquire(WAIT)) {
            seen.set(
                mutex.whileHeldAsync(
                    WAIT, next -> CompletableFuture.supplyAsync(() -> Bank.balance(held.name()))));
          }
          assertThrows(TimeoutException.class, () -> seen.get().get(300, TimeUnit.MILLISECONDS));
          Access.JDBC.increment(name, 0).block();
        });
    assertEquals(1, seen.get().get());
  }

  @Test
  void shouldStartAnAnnotatedMonoThatWasSubscribedUnderTheLockOnlyAfterTheCommit()
      throws Exception {
    var seen = new AtomicReference<CompletableFuture<Integer>>();
    in(
        Managers.JDBC,
        () -> {
          try (Hold held = mutex.acquire(WAIT)) {
            Access.JDBC.increment(name, 0).block();
            seen.set(Access.REACTIVE.locked(held.name(), Access.R2DBC.read(name)).toFuture());
          }
          assertThrows(TimeoutException.class, () -> seen.get().get(500, TimeUnit.MILLISECONDS));
        });
    assertEquals(1, seen.get().get());
  }

  @Test
  void shouldRefuseAnAnnotatedMonoWhileTheTransactionOfItsThreadKeepsTheLock() {
    in(
        Managers.JDBC,
        () -> {
          underLock(Access.JDBC, Access.JDBC.increment(name, 0)).block();
          Mono<Integer> read = Access.REACTIVE.locked(name, Access.R2DBC.read(name));
          var refused = assertThrows(IllegalStateException.class, read::block);
          assertTrue(refused.getMessage().contains("after the commit"), refused.getMessage());
        });
    assertEquals(1, Bank.balance(name));
  }

  @ParameterizedTest(name = "first call blocks: {0}, branch asks before the release: {1}")
  @CsvSource({"true,true", "true,false", "false,true", "false,false"})
  void shouldPassTheLockToABranchOnlyAfterAnInnerJdbcTransactionHasEnded(
      boolean blocks, boolean early) throws Exception {
    MutexHandle first = blocks ? mutex.acquire(WAIT) : mutex.acquireAsync(WAIT).join();
    var asked = new CompletableFuture<Void>();
    var released = new CompletableFuture<Void>();
    var granted = new CompletableFuture<MutexHandle>();
    Mono<Void> branch =
        (early ? Mono.<Void>empty() : Mono.fromFuture(released))
            .publishOn(Schedulers.parallel())
            .then(Mono.fromCallable(() -> mutex.acquireAsync(WAIT)))
            .doOnNext(_ -> asked.complete(null))
            .flatMap(Mono::fromFuture)
            .doOnNext(granted::complete)
            .flatMap(next -> Mono.fromFuture(next.releaseAsync()))
            .then();
    Executable release =
        () -> {
          if (early) {
            asked.get();
          }
          first.close();
          released.complete(null);
          asked.get();
          assertThrows(TimeoutException.class, () -> granted.get(500, TimeUnit.MILLISECONDS));
        };
    Mono<?> inner =
        Mono.fromRunnable(() -> in(Managers.JDBC, release))
            .subscribeOn(Schedulers.boundedElastic());
    Access.R2DBC.transaction(Mono.when(branch, inner)).block();
    assertEquals(first.token(), granted.get().token());
  }

  @Test
  void shouldLetACallbackAfterTheCommitTakeTheKeptLock() {
    var tokens = new ArrayList<FencingToken>();
    Runnable section =
        () -> {
          try (MutexHandle held = mutex.acquireAsync(Duration.ofSeconds(2)).join()) {
            tokens.add(held.token());
          }
        };
    in(
        Managers.JDBC,
        () -> {
          section.run();
          TransactionSynchronizationManager.registerSynchronization(
              new TransactionSynchronization() {
                @Override
                public void afterCommit() {
                  section.run();
                }
              });
        });
    assertEquals(List.of(tokens.getFirst(), tokens.getFirst()), tokens);
  }

  @Test
  void shouldPassTheLockBetweenAsynchronousCallsThatOneTransactionHasMade() {
    in(
        Managers.JDBC,
        () -> {
          MutexHandle first = mutex.acquireAsync(WAIT).join();
          CompletableFuture<MutexHandle> waiting = mutex.acquireAsync(WAIT);
          first.close();
          try (MutexHandle second = waiting.join()) {
            assertEquals(first.token(), second.token());
          }
        });
  }

  @Test
  void shouldPassTheLockFromABlockingCallToAWaitingOneInAReactiveTransaction() {
    Mono<Void> both =
        Mono.fromCallable(() -> mutex.acquire(WAIT))
            .subscribeOn(Schedulers.boundedElastic())
            .flatMap(first ->
                Mono.when(
                    underLock(Access.R2DBC, Access.R2DBC.increment(name, 0)),
                    Mono.fromRunnable(first::close)));
    Access.R2DBC.transaction(both).block();
    assertEquals(1, Bank.balance(name));
  }

  @Test
  void shouldPassTheLockBetweenTheBranchesOfAReactiveTransaction() {
    Mono<Void> once = underLock(Access.R2DBC, Access.R2DBC.increment(name, 0));
    // All branches ask before one uses the database, after which MySQL's snapshot is refused.
    Hold other = mutex.acquireAsync(WAIT).join();
    Flux<Integer> branches = Flux.range(0, 5).doOnComplete(() -> new Thread(other::close).start());
    Access.R2DBC.transaction(branches.flatMap(i -> once).then()).block();
    assertEquals(5, Bank.balance(name));
  }

  @ParameterizedTest
  @EnumSource
  void shouldNotCommitIfTheLockIsLostAfterItsRelease(Access access) {
    var hold = mutex.acquireAsync(WAIT).join();
    Mono<Void> work =
        access
            .increment(name, 0)
            .then(Mono.fromFuture(hold::releaseAsync))
            .then(Mono.defer(() -> access.await(CompletableFuture.runAsync(() -> lose(hold)))));
    assertThrows(LockLostException.class, access.transaction(work)::block);
    assertEquals(0, Bank.balance(name));
  }

  @Test
  void shouldNotCommitIfTheThreadSkipsTheUnlockOfALostLock() {
    ThreadOwnedLock lock = mutex.asLock();
    Executable work =
        () -> {
          assertTrue(lock.tryLock());
          Access.JDBC.increment(name, 0).block();
          lose(lock.currentHold());
          assertFalse(lock.isHeldByCurrentThread());
        };
    assertThrows(LockLostException.class, () -> in(Managers.JDBC, work));
    assertEquals(0, Bank.balance(name));
  }

  @Test
  void shouldReleaseAtOnceInAReadOnlyTransaction() {
    var reading = new TransactionTemplate(Managers.JDBC);
    reading.setReadOnly(true);
    in(
        reading,
        () -> {
          mutex.acquire(WAIT).close();
          assertFalse(isHeld(name));
        });
  }

  @Test
  void shouldKeepTheWriteLockThroughADowngradeButNotTheReadLock() throws Exception {
    var lock = Bank.LOCKS.readWriteLock(name);
    var view = lock.asLock();
    in(
        Managers.JDBC,
        () -> {
          lock.downgrade(lock.writeLock().acquire(WAIT)).close();
          lock.readLock().acquire(WAIT).close();
          assertTrue(view.writeLock().isLocked());
          assertFalse(view.readLock().isLocked());
        });
    assertFalse(view.writeLock().isLocked());
  }

  @Test
  void shouldNotGiveAWriteLockBackWhileADowngradeIsUnderWay() {
    var lock = Bank.LOCKS.readWriteLock(name);
    in(
        Managers.JDBC,
        () -> {
          for (int round = 0; round < 30; round++) {
            Hold writer = lock.writeLock().acquire(WAIT);
            CompletableFuture<Hold> reader = lock.downgradeAsync(writer);
            writer.close();
            assertTrue(lock.writeLock().tryAcquire().isEmpty());
            reader.join().close();
          }
        });
  }

  @Test
  void shouldGrantAReadLockThatWasRequestedJustBeforeTheCommit() throws Exception {
    var lock = Bank.LOCKS.readWriteLock(name);
    var reader = new AtomicReference<CompletableFuture<Hold>>();
    for (int round = 0; round < 200; round++) {
      Hold writer = lock.writeLock().acquireAsync(WAIT).join();
      in(
          Managers.JDBC,
          () -> {
            writer.close();
            reader.set(lock.readLock().acquireAsync(WAIT));
          });
      writer.close(); // As a try-with-resources around the transaction does.
      reader.get().join().close();
      lock.writeLock().acquire(WAIT).close();
    }
  }

  @RepeatedTest(5)
  void shouldLetAWritingBranchWaitForAnEarlierReadingOne() {
    var lock = Bank.LOCKS.readWriteLock(name);
    var reader = new AtomicReference<Hold>();
    Mono<?> reading =
        Mono.fromFuture(() -> lock.readLock().acquireAsync(WAIT))
            .doOnNext(reader::set)
            .delayElement(Duration.ofMillis(50))
            .flatMap(held -> Mono.fromFuture(held.releaseAsync()));
    Mono<?> writing =
        Mono.fromFuture(() -> lock.writeLock().acquireAsync(WAIT))
            .flatMap(held -> Mono.fromFuture(held.releaseAsync()));
    Mono<?> later = writing.doOnNext(_ -> assertFalse(reader.get().held()));
    Access.R2DBC.transaction(writing.then(Mono.when(reading, later))).block();
  }

  @Test
  void shouldLetAPartOfAReleasedMultiLockOutliveTheTransaction() throws Exception {
    var part = new AtomicReference<Hold>();
    in(
        Managers.JDBC,
        () -> {
          Bank.LOCKS.multiLock(name, name + "b").acquire(WAIT).close();
          Bank.LOCKS.multiLock(name + "b", name + "c").acquire(WAIT).close();
          assertTrue(isHeld(name + "b") && isHeld(name + "c"));
          part.set(mutex.acquire(WAIT));
        });
    assertFalse(isHeld(name + "b") || isHeld(name + "c"));
    assertTrue(part.get().held());
    part.get().close();
    assertFalse(isHeld(name));
  }

  @Test
  void shouldKeepALockThatAFailedMultiLockHadTakenBack() throws Exception {
    try (Hold busy = Bank.LOCKS.mutex(name + "b").acquireAsync(WAIT).join()) {
      in(
          Managers.JDBC,
          () -> {
            mutex.acquire(WAIT).close();
            assertTrue(Bank.LOCKS.multiLock(name, busy.name()).tryAcquire().isEmpty());
            assertTrue(isHeld(name));
          });
    }
    assertFalse(isHeld(name));
  }

  @Test
  void shouldApplyAMinimumHoldTimeToALockThatIsTakenAgain() {
    in(
        Managers.JDBC,
        () -> {
          mutex.acquire(WAIT).close();
          mutex.atLeast(Duration.ofHours(1)).acquire(WAIT).close();
          assertTrue(mutex.tryAcquire().isEmpty());
        });
    assertTrue(mutex.tryAcquireAsync().join().isEmpty());
  }

  @Test
  void shouldCommitTheStatementsOfAListenerBeforeItsRelease() {
    var seen = new AtomicInteger();
    Runnable listener =
        () -> {
          underLock(Access.JDBC, Access.JDBC.increment(name, 0)).block();
          seen.set(CompletableFuture.supplyAsync(() -> Bank.balance(name)).join());
        };
    new Scenario(Shape.ALL.get(0), Scenario.Annotation.NONE)
        .listener(Managers.JDBC, TransactionPhase.AFTER_COMMIT, listener);
    assertEquals(1, seen.get());
  }

  @Test
  void shouldReadAnEntityAgainWhenTheLockIsTaken() {
    assumeFalse(Bank.MYSQL, "the snapshot is refused");
    in(
        Managers.JPA,
        () -> {
          Account loaded = Bank.ENTITIES.find(Account.class, name);
          CompletableFuture.runAsync(Access.JDBC.increment(name, 0)::block).join();
          underLock(Access.JPA, Mono.fromRunnable(() -> loaded.balance++)).block();
        });
    assertEquals(2, Bank.balance(name));
  }

  @ParameterizedTest
  @EnumSource
  void shouldRefuseAnOldSnapshotOnMySql(Access access) {
    Mono<Void> call =
        access.transaction(access.read(name).then(underLock(access, access.increment(name, 0))));
    if (Bank.MYSQL) {
      String error = assertThrows(IllegalStateException.class, call::block).getMessage();
      assertTrue(error.contains("REPEATABLE READ"), error);
    } else {
      call.block();
    }
    assertEquals(Bank.MYSQL ? 0 : 1, Bank.balance(name));
  }
}
