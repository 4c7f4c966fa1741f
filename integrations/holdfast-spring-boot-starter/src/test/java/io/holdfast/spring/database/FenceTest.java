package io.holdfast.spring.database;

import static io.holdfast.spring.database.Access.REACTIVE;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.springframework.transaction.support.AbstractPlatformTransactionManager.SYNCHRONIZATION_ALWAYS;
import static org.springframework.transaction.support.AbstractPlatformTransactionManager.SYNCHRONIZATION_NEVER;

import io.holdfast.kv.FencingToken;
import io.holdfast.locks.Hold;
import io.holdfast.locks.LockLostException;
import io.holdfast.locks.fencing.FenceTable;
import io.holdfast.locks.fencing.JdbcFence;
import io.holdfast.locks.fencing.StaleTokenException;
import io.holdfast.spring.CurrentTransaction;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import javax.sql.DataSource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.dao.CannotAcquireLockException;
import org.springframework.jdbc.datasource.DataSourceTransactionManager;
import org.springframework.jms.connection.JmsTransactionManager;
import org.springframework.transaction.support.TransactionTemplate;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Schedulers;

@Timeout(60)
@Tag("G49")
@Tag("extended")
class FenceTest {
  private static final FencingToken OLD = new FencingToken(1, 1);
  private static final BlockingMethods METHODS = Access.JDBC.methods();

  private static Mono<Void> fenced(Access access, String name, Mono<Void> work) {
    return access == Access.R2DBC
        ? REACTIVE.fencedTransaction(name, work)
        : Access.blocking(task -> access.methods().fencedTransaction(name, task), work)
            .subscribeOn(Schedulers.boundedElastic());
  }

  private static Connection transaction() throws SQLException {
    Connection connection = Bank.CONTEXT.getBean(DataSource.class).getConnection();
    connection.setAutoCommit(false);
    return connection;
  }

  @ParameterizedTest
  @EnumSource
  void shouldNotBlockConcurrentTransactionsThatFenceDifferentNewLocks(Access access) {
    int callers = 8;
    for (int round = 0; round < 5; round++) {
      String prefix = "order:" + access + round;
      // Every transaction stays open until all have passed the fence.
      var inside = new AtomicInteger();
      var all = new CompletableFuture<Void>();
      Mono<Void> work =
          Mono.fromRunnable(
                  () -> {
                    if (inside.incrementAndGet() == callers) {
                      all.complete(null);
                    }
                  })
              .then(access.await(all));
      Flux.range(0, callers)
          .flatMap(id -> fenced(access, prefix + id, work))
          .doFinally(signal -> all.complete(null))
          .blockLast();
      assertEquals(callers, inside.get());
    }
  }

  @Test
  void shouldNotBlockConcurrentInsertsOfAdjacentFenceRows() throws SQLException {
    var rows = new JdbcFence("holdfast_fence", "resource", "fence");
    try (Connection first = transaction();
        Connection second = transaction()) {
      rows.put(first, "neighbour:1", OLD, Map.of());
      FenceTable.admit(second, "neighbour:2", OLD, Duration.ofSeconds(1));
      first.commit();
      second.commit();
    }
    assertEquals(
        2,
        Bank.SQL.queryForObject(
            "SELECT COUNT(*) FROM holdfast_fence WHERE resource LIKE 'neighbour:%'",
            Integer.class));
  }

  @Test
  void shouldNotFailSerializableTransactionsThatFenceDifferentNewNames() throws SQLException {
    try (Connection first = transaction();
        Connection second = transaction()) {
      for (Connection each : List.of(first, second)) {
        each.setTransactionIsolation(Connection.TRANSACTION_SERIALIZABLE);
      }
      FenceTable.admit(first, "serial:1", OLD);
      FenceTable.admit(second, "serial:2", OLD);
      FenceTable.admit(first, "serial:3", OLD);
      first.commit();
      second.commit();
    }
    assertEquals(3, rows("serial:%").size());
  }

  private static List<String> rows(String pattern) {
    return Bank.SQL.queryForList(
        "SELECT resource FROM holdfast_fence WHERE resource LIKE ? AND fence < ?",
        String.class,
        pattern,
        new FencingToken(1, 2).toString());
  }

  /** Follows the manual. */
  @Test
  void shouldPruneOldRowsWhileAnOrderIsInProgress() throws SQLException {
    for (String name : List.of("pruned:1", "pruned:3")) {
      Bank.SQL.update("INSERT INTO holdfast_fence VALUES (?, ?)", name, OLD.toString());
    }
    var current = new FencingToken(1, 2);
    try (Connection order = transaction()) {
      FenceTable.admit(order, "pruned:2", current);

      for (String name : rows("pruned:%")) {
        Bank.SQL.update(
            "DELETE FROM holdfast_fence WHERE resource = ? AND fence < ?",
            name,
            current.toString());
        METHODS.fencedTransaction(name, () -> {});
      }
    }
    assertEquals(List.of(), rows("pruned:%"));
  }

  @Test
  void shouldDistinguishLockNamesThatDifferInCaseAccentsOrSpaces() throws SQLException {
    try (Connection connection = transaction()) {
      FenceTable.admit(connection, "rene", new FencingToken(1, 2));
      for (String name : List.of("Rene", "ren\u00e9", "rene ")) {
        FenceTable.admit(connection, name, OLD);
      }
      assertThrows(StaleTokenException.class, () -> FenceTable.admit(connection, "rene", OLD));
    }
  }

  @ParameterizedTest
  @EnumSource
  void shouldRejectATokenUntilTheRowOfAYoungerStoreIsRemovedAsAdvised(Access access) {
    String name = "stale's:" + access;
    Bank.SQL.update(
        "INSERT INTO holdfast_fence VALUES (?, ?)",
        name,
        new FencingToken(Long.MAX_VALUE, 1).toString());
    String error =
        assertThrows(
                StaleTokenException.class,
                fenced(access, name, Mono.error(new AssertionError("the method ran")))::block)
            .getMessage();

    assertTrue(error.contains("another store"), error);
    Bank.SQL.update(error.substring(error.indexOf("DELETE FROM")));
    fenced(access, name, Mono.empty()).block();
  }

  @ParameterizedTest
  @EnumSource
  void shouldStopWaitingForAPausedHolder(Access access) throws SQLException {
    String name = "paused:" + access;
    fenced(access, name, Mono.empty()).block();
    try (Connection paused = transaction();
        var statement =
            paused.prepareStatement("UPDATE holdfast_fence SET fence = fence WHERE resource = ?")) {
      statement.setString(1, name);
      statement.executeUpdate();

      var failure =
          assertThrows(CannotAcquireLockException.class, fenced(access, name, Mono.empty())::block);

      assertTrue(failure.getMessage().contains("paused former holder"), failure.getMessage());
    }
    fenced(access, name, Mono.empty()).block();
  }

  @Test
  void shouldAllowANestedNewTransactionToFenceTheSameLock() {
    Bank.open("audit");
    METHODS.fencedTransaction(
        "audit",
        () -> METHODS.fencedNewTransaction("audit", Access.JDBC.increment("audit", 0)::block));
    assertEquals(1, Bank.balance("audit"));
  }

  @Test
  void shouldAllowAnUnfencedCallAfterAReadAtReadCommitted() {
    Bank.open("atomic");
    Runnable add =
        () ->
            METHODS.lockedTransaction(
                "atomic",
                () ->
                    Bank.SQL.update(
                        "UPDATE account SET balance = balance + 1 WHERE id = 'atomic'"));
    var committed = new TransactionTemplate(Managers.JDBC);
    committed.setIsolationLevel(Connection.TRANSACTION_READ_COMMITTED);
    committed.executeWithoutResult(status -> {
      assertEquals(0, Bank.balance("atomic"));
      CompletableFuture.runAsync(add).join();
      add.run();
    });
    assertEquals(2, Bank.balance("atomic"));
  }

  @Test
  void shouldRunAsyncLockedCallsInOneTransactionOneAtATime() {
    Bank.open("stages");
    Mono<Void> increment =
        Access.JDBC
            .read("stages")
            .delayElement(Duration.ofMillis(50), Schedulers.boundedElastic())
            .flatMap(balance -> Access.JDBC.write("stages", balance + 1, 0));
    Supplier<CompletableFuture<Void>> call =
        () ->
            METHODS.lockedStage(
                "stages", increment.subscribeOn(Schedulers.boundedElastic())::toFuture);

    METHODS.transaction(() -> {
      var first = call.get();
      var second = call.get();
      CompletableFuture.allOf(first, second).join();
    });

    assertEquals(2, Bank.balance("stages"));
  }

  @Test
  void shouldReadCurrentDataUnderANestedSecondLock() {
    Bank.open("to");
    METHODS.fencedTransaction(
        "from",
        () -> {
          fenced(Access.JDBC, "to", Access.JDBC.increment("to", 0)).block();
          METHODS.fencedTransaction("to", Access.JDBC.increment("to", 1)::block);
        });
    assertEquals(2, Bank.balance("to"));
  }

  @Test
  void shouldFenceATransactionWithAManuallyAcquiredLock() throws Exception {
    Bank.open("own");
    Hold hold = Bank.LOCKS.mutex("own").acquire(Duration.ofMinutes(1));
    assertThrows(IllegalStateException.class, () -> CurrentTransaction.fence(hold));
    Mono<Void> increment = Access.JDBC.fence(hold).then(Access.JDBC.increment("own", 0));
    Access.JDBC.transaction(increment).block();
    assertTrue(hold.held());

    Access.JDBC.transaction(increment.doOnSuccess(done -> hold.close())).block();
    assertThrows(LockLostException.class, Access.JDBC.transaction(increment)::block);
    assertEquals(2, Bank.balance("own"));
  }

  @Test
  void shouldRefuseToJoinATransactionWhoseEndItCannotSee() {
    var noBean =
        new TransactionTemplate(new DataSourceTransactionManager(Bank.SQL.getDataSource()));
    var between = new TransactionTemplate(Managers.SECOND);
    Runnable call = () -> METHODS.lockedTransaction("unseen", () -> {});

    var refusal =
        assertThrows(
            IllegalStateException.class,
            () ->
                noBean.executeWithoutResult(
                    outer -> between.executeWithoutResult(inner -> call.run())));

    assertTrue(refusal.getMessage().contains("manager a bean"), refusal.getMessage());
  }

  @Test
  void shouldNotKeepALockForASuspendedTransaction() {
    METHODS.transaction(() -> {
      METHODS.newTransaction(() -> METHODS.lockedTransaction("item", () -> {}));
      assertTrue(Bank.LOCKS.holderAsync("item").join().isEmpty());
    });
  }

  private static boolean isHeld(String lock) {
    return Bank.LOCKS.holderAsync(lock).join().isPresent();
  }

  @Test
  void shouldNotKeepALockForATransactionThatTheMethodSuspends() {
    METHODS.transaction(() -> {
      METHODS.fencedNewTransaction("own-new", () -> {});
      assertFalse(isHeld("own-new"));
    });
  }

  @Test
  void shouldNotKeepALockForAReactiveTransactionThatTheMethodSuspends() {
    Mono<Void> call = REACTIVE.fencedNewTransaction("own-new-mono", Mono.empty());
    Mono<Void> check =
        Mono.fromFuture(() -> Bank.LOCKS.holderAsync("own-new-mono"))
            .doOnNext(holder -> assertTrue(holder.isEmpty()))
            .publishOn(Schedulers.boundedElastic())
            .then();

    Access.R2DBC.transaction(call.then(check)).block();
  }

  @ParameterizedTest
  @ValueSource(ints = {SYNCHRONIZATION_NEVER, SYNCHRONIZATION_ALWAYS})
  @SuppressWarnings("serial")
  void shouldKeepOnlyTheLatestLockForAMessageTransaction(int synchronization) {
    var subclass = new JmsTransactionManager(Managers.QUEUE.getConnectionFactory()) {};
    subclass.setTransactionSynchronization(synchronization);
    var listener = new TransactionTemplate(Managers.bean(subclass));
    Scenario.CURRENT.set(new Scenario(Shape.ALL.get(0), Scenario.Annotation.NONE));
    try {
      listener.executeWithoutResult(status -> {
        METHODS.lockedTransaction("batch", () -> {});
        METHODS.locked("batch", () -> {});
        assertTrue(isHeld("batch"));
        METHODS.locked("next", () -> assertFalse(isHeld("batch")));
        assertTrue(isHeld("next"));
      });
      assertFalse(isHeld("next"));
    } finally {
      Scenario.CURRENT.remove();
    }
  }

  @Test
  void shouldFenceAJtaTransactionThroughTheConnectionThatItUses() {
    Bank.SQL.update("INSERT INTO holdfast_fence VALUES ('jta', ?)", OLD.toString());
    Runnable work =
        () -> {
          Managers.JTA_SQL.execute("SELECT 1");
          CurrentTransaction.fence();
        };

    METHODS.locked(
        "jta",
        () -> new TransactionTemplate(Managers.JTA).executeWithoutResult(status -> work.run()));

    assertEquals(List.of(), rows("jta"), "the row still has its old token");
  }

  @Test
  void shouldLeaveTheSettingsOfPooledConnectionsUnchanged() {
    String settings =
        Bank.MYSQL
            ? "SELECT CAST(@@innodb_lock_wait_timeout AS CHAR)"
            : Bank.H2 ? "SELECT CAST(LOCK_TIMEOUT() AS VARCHAR)" : "SHOW lock_timeout";
    String initial = Bank.SQL.queryForObject(settings, String.class);
    Mono<String> reactive =
        Bank.REACTIVE_SQL.sql(settings).map(row -> row.get(0, String.class)).one();

    METHODS.fencedTransaction("settings", () -> {});
    REACTIVE
        .fencedTransaction(
            "settings", reactive.doOnNext(inside -> assertEquals(initial, inside)).then())
        .block();

    assertEquals(initial, Bank.SQL.queryForObject(settings, String.class));
    assertFalse(
        Flux.range(0, 48).flatMap(i -> reactive).any(each -> !each.equals(initial)).block());
  }
}
