package io.holdfast.spring.database;

import static io.holdfast.spring.database.Access.R2DBC;
import static io.holdfast.spring.database.Access.REACTIVE;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.spring.Applications;
import io.r2dbc.pool.ConnectionPool;
import io.r2dbc.pool.PoolMetrics;
import io.r2dbc.spi.Connection;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.dao.QueryTimeoutException;
import org.springframework.transaction.reactive.TransactionSynchronization;
import org.springframework.transaction.reactive.TransactionSynchronizationManager;
import org.springframework.transaction.reactive.TransactionalOperator;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** A cancelled reactive transaction must roll back and return its connection. */
@Tag("extended")
class CancellationTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(30);
  private static final ConnectionPool POOL = Bank.CONTEXT.getBean(ConnectionPool.class);
  private static final PoolMetrics METRICS = POOL.getMetrics().orElseThrow();

  @Test
  void shouldRollBackIfCancelledWhileANewTransactionWaitsForAConnection() throws Exception {
    String name = open("cancelled-at-begin");
    var ran = new AtomicBoolean();
    List<Connection> others = borrowAllButOne();
    try {
      var requested = new CompletableFuture<Void>();
      Mono<Void> inner =
          R2DBC
              .newTransaction(Mono.fromRunnable(() -> ran.set(true)))
              .doFirst(() -> requested.complete(null));
      var call = REACTIVE.fencedTransaction(name, R2DBC.increment(name, 0).then(inner)).toFuture();
      // The pool also counts the outer transaction as pending, for a moment.
      requested.get(30, TimeUnit.SECONDS);
      Applications.await("the wait for a connection", () -> METRICS.pendingAcquireSize() == 1);
      evict(name, call);
      Applications.await("the end of the wait", () -> METRICS.pendingAcquireSize() == 0);
    } finally {
      giveBack(others);
    }

    assertRolledBack(name);
    assertFalse(ran.get());
  }

  @Test
  void shouldRollBackIfANewTransactionTimesOutWhileItWaitsForAConnection() throws Exception {
    String name = open("timed-out-at-begin");
    var timeout = new CompletableFuture<Boolean>();
    List<Connection> others = borrowAllButOne();
    CompletableFuture<Void> call;
    try {
      Mono<Void> inner =
          R2DBC
              .newTransaction(Mono.empty())
              .timeout(Mono.fromFuture(timeout), Mono.error(new QueryTimeoutException("too slow")));
      call = REACTIVE.fencedTransaction(name, R2DBC.increment(name, 0).then(inner)).toFuture();
      Applications.await("the wait for a connection", () -> METRICS.pendingAcquireSize() == 1);
      // Reactor subscribes to the timeout only after it has requested the transaction.
      Applications.await("the timeout's subscriber", () -> timeout.getNumberOfDependents() > 0);
      timeout.complete(true);
    } finally {
      giveBack(others);
    }

    assertThrows(ExecutionException.class, () -> call.get(30, TimeUnit.SECONDS));
    assertRolledBack(name);
  }

  @Test
  void shouldResumeATransactionIfTheNewOneTimesOutAndThePoolStaysEmpty() throws Exception {
    String name = open("pool-stays-empty");
    List<Connection> others = borrowAllButOne();
    try {
      Mono<Void> inner =
          R2DBC.newTransaction(Mono.empty()).timeout(Duration.ofMillis(50), Mono.empty());

      REACTIVE.fencedTransaction(name, R2DBC.increment(name, 0).then(inner)).block(TIMEOUT);

      assertEquals(1, Bank.balance(name));
      assertEquals(0, METRICS.pendingAcquireSize());
    } finally {
      giveBack(others);
    }
    Applications.await("the return of every connection", () -> METRICS.acquiredSize() == 0);
  }

  @Test
  void shouldRollBackAStatementThatIsSentAfterTheCancellation() throws Exception {
    String name = open("late-statement");
    var started = new CompletableFuture<Void>();
    var cancelled = new CompletableFuture<Void>();
    // Cancellation does not reach this statement, as if another thread were just sending it.
    Mono<Void> late =
        Mono.fromFuture(cancelled)
            .then(R2DBC.pause(Duration.ofMillis(50)))
            .then(R2DBC.write(name, 7, 0))
            .doFirst(() -> started.complete(null))
            .cache();
    var call = REACTIVE.fencedTransaction(name, late).toFuture();
    started.get(30, TimeUnit.SECONDS);

    call.cancel(false);
    cancelled.complete(null);

    late.block(TIMEOUT);
    assertRolledBack(name);
  }

  @Test
  void shouldKeepTheOuterWorkIfASavepointIsCancelled() throws Exception {
    String name = open("cancelled-savepoint");
    var written = new CompletableFuture<Void>();
    Mono<Void> inner =
        REACTIVE.savepoint(writeAndHang(name, written)).takeUntilOther(Mono.fromFuture(written));

    REACTIVE.fencedTransaction(name, R2DBC.increment(name, 1).then(inner)).block(TIMEOUT);

    assertEquals(1, Bank.balance(name));
  }

  @Test
  void shouldReleaseTheLockIfACancelledNewTransactionDoesNotEnd() throws Exception {
    String name = open("stuck-rollback");
    var waiting = new CompletableFuture<Void>();
    var unblocked = new CompletableFuture<Void>();
    var stuck =
        new TransactionSynchronization() {
          @Override
          public Mono<Void> beforeCompletion() {
            return Mono.fromFuture(unblocked);
          }
        };
    Mono<Void> inner =
        R2DBC.newTransaction(
            register(stuck).doOnSuccess(none -> waiting.complete(null)).then(Mono.never()));
    var call = REACTIVE.fencedTransaction(name, R2DBC.increment(name, 0).then(inner)).toFuture();
    waiting.get(30, TimeUnit.SECONDS);

    evict(name, call);
    try {
      Applications.await("the outer rollback", () -> METRICS.acquiredSize() == 1);
      REACTIVE.fencedTransaction(name, R2DBC.increment(name, 1)).block(TIMEOUT);
      assertEquals(1, Bank.balance(name));
    } finally {
      unblocked.complete(null);
    }
    Applications.await("the return of every connection", () -> METRICS.acquiredSize() == 0);
  }

  @Test
  void shouldReturnEveryConnectionIfCancelledInNestedTransactions() throws Exception {
    String name = open("cancelled-when-nested");
    var written = new CompletableFuture<Void>();
    Mono<Void> work = R2DBC.newTransaction(R2DBC.newTransaction(writeAndHang(name, written)));
    var call = REACTIVE.fencedTransaction(name, R2DBC.transaction(work)).toFuture();
    written.get(30, TimeUnit.SECONDS);
    evict(name, call);
    Applications.await("the rollback", () -> METRICS.acquiredSize() == 0);
    assertRolledBack(name);
  }

  @Test
  void shouldRollBackACancelledTransactionThatCommitsOnExceptions() throws Exception {
    String name = open("cancelled-without-rollback-rule");
    var written = new CompletableFuture<Void>();
    var finish = new CompletableFuture<Void>();
    var call = REACTIVE.committedOnFailure(name, writeAndWait(name, written, finish)).toFuture();
    written.get(30, TimeUnit.SECONDS);
    call.cancel(false);
    finish.complete(null);

    assertRolledBack(name);
  }

  @Test
  void shouldRollBackIfTheSubscriberTakesPartOfAFlux() throws Exception {
    String name = open("cancelled-flux");
    Flux<Integer> endless =
        REACTIVE
            .fencedTransaction(name, R2DBC.increment(name, 0))
            .thenMany(Flux.range(0, Integer.MAX_VALUE));

    var operator = Bank.CONTEXT.getBean(TransactionalOperator.class);
    assertEquals(
        List.of(0, 1), operator.transactional(endless).take(2).collectList().block(TIMEOUT));

    assertRolledBack(name);
  }

  @Test
  void shouldCommitIfTheSubscriberCancelsAfterTheValueOfAMono() throws Exception {
    String name = open("cancelled-after-value");
    var operator = Bank.CONTEXT.getBean(TransactionalOperator.class);
    Mono<Integer> inner = operator.transactional(R2DBC.increment(name, 0).thenReturn(1));

    REACTIVE.fencedTransaction(name, inner.flux().take(1).then()).block(TIMEOUT);

    assertEquals(1, Bank.balance(name));
  }

  @Test
  void shouldFinishATransactionInACommitCallbackIfTheSubscriberCancels() throws Exception {
    String name = open("cancelled-after-commit");
    var committed = new CompletableFuture<Void>();
    var cancelled = new CompletableFuture<Void>();
    var audit =
        new TransactionSynchronization() {
          @Override
          public Mono<Void> afterCommit() {
            committed.complete(null);
            return Mono.fromFuture(cancelled).then(R2DBC.newTransaction(R2DBC.increment(name, 1)));
          }
        };
    var call =
        REACTIVE.fencedTransaction(name, R2DBC.increment(name, 0).then(register(audit))).toFuture();
    committed.get(30, TimeUnit.SECONDS);

    call.cancel(false);
    cancelled.complete(null);

    Applications.await("the return of every connection", () -> METRICS.acquiredSize() == 0);
    assertEquals(2, Bank.balance(name));
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void shouldKeepTheLockUntilTheCancelledWorkEndsAndThenRollBack(boolean joined) throws Exception {
    String name = open("cancelled-work:" + joined);
    var written = new CompletableFuture<Void>();
    var finish = new CompletableFuture<Void>();
    Mono<Void> method = REACTIVE.fencedTransaction(name, writeAndWait(name, written, finish));
    var call = (joined ? R2DBC.transaction(method) : method).toFuture();
    written.get(30, TimeUnit.SECONDS);
    call.cancel(false);
    assertTrue(Bank.LOCKS.mutex(name).tryAcquire(Duration.ofMillis(1_500)).isEmpty());
    assertFalse(finish.isCancelled());
    finish.complete(null);
    assertRolledBack(name);
  }

  /** Only the loss of its lock stops a method that has started. */
  private static void evict(String name, CompletableFuture<Void> call) throws Exception {
    assertTrue(Bank.LOCKS.evict(name, Bank.LOCKS.holder(name).orElseThrow()));
    assertThrows(ExecutionException.class, () -> call.get(30, TimeUnit.SECONDS));
  }

  private static Mono<Void> writeAndWait(
      String name, CompletableFuture<Void> written, CompletableFuture<Void> finish) {
    return R2DBC
        .increment(name, 0)
        .doOnSuccess(none -> written.complete(null))
        .then(Mono.fromFuture(finish));
  }

  private static String open(String name) throws Exception {
    Applications.await("an idle pool", () -> METRICS.acquiredSize() == 0);
    Bank.open(name);
    return name;
  }

  private static Mono<Void> writeAndHang(String name, CompletableFuture<Void> written) {
    return R2DBC.increment(name, 0).doOnSuccess(none -> written.complete(null)).then(Mono.never());
  }

  private static Mono<Void> register(TransactionSynchronization synchronization) {
    return TransactionSynchronizationManager.forCurrentTransaction()
        .doOnNext(manager -> manager.registerSynchronization(synchronization))
        .then();
  }

  private static List<Connection> borrowAllButOne() {
    return POOL.create().repeat(METRICS.getMaxAllocatedSize() - 2).collectList().block(TIMEOUT);
  }

  private static void giveBack(List<Connection> connections) {
    Flux.fromIterable(connections).concatMap(Connection::close).blockLast(TIMEOUT);
  }

  /** The next holder needs the lock, the fence's row and the account's row. */
  private static void assertRolledBack(String name) throws Exception {
    REACTIVE.fencedTransaction(name, R2DBC.increment(name, 1)).block(TIMEOUT);
    assertEquals(1, Bank.balance(name));
    Applications.await("the return of every connection", () -> METRICS.acquiredSize() == 0);
  }
}
