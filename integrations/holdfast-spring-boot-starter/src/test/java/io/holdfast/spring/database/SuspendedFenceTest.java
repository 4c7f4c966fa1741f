package io.holdfast.spring.database;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeFalse;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.holdfast.kv.FencingToken;
import io.holdfast.locks.fencing.FenceTable;
import io.holdfast.spring.CurrentTransaction;
import io.holdfast.spring.ReactiveLocks;
import io.holdfast.spring.internal.transaction.BusyConnections;
import io.r2dbc.spi.ConnectionFactories;
import io.r2dbc.spi.ConnectionFactory;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.SQLTimeoutException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import javax.sql.DataSource;
import org.aopalliance.intercept.MethodInterceptor;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.postgresql.PGConnection;
import org.springframework.aop.framework.ProxyFactory;
import org.springframework.dao.ConcurrencyFailureException;
import org.springframework.jdbc.core.ConnectionCallback;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.core.ResultSetExtractor;
import org.springframework.jdbc.datasource.DataSourceTransactionManager;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.r2dbc.connection.DelegatingConnectionFactory;
import org.springframework.r2dbc.connection.R2dbcTransactionManager;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.interceptor.TransactionAspectSupport;
import org.springframework.transaction.reactive.TransactionalOperator;
import org.springframework.transaction.support.DefaultTransactionDefinition;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;
import reactor.core.publisher.Mono;

/** A fenced transaction that has suspended another one with the same token. */
@Timeout(60)
@Tag("G49")
@Tag("extended")
class SuspendedFenceTest {
  private static final BlockingMethods METHODS = Access.JDBC.methods();

  private final String name = "suspended:" + UUID.randomUUID();
  private volatile String session;

  @BeforeEach
  void openAccount() {
    Bank.open(name);
  }

  private Mono<Void> outer(Access access, Mono<Void> work) {
    String id = Bank.H2 ? "SESSION_ID()" : Bank.MYSQL ? "CONNECTION_ID()" : "pg_backend_pid()";
    Mono<Void> body = query(access, "SELECT " + id).doOnNext(found -> session = found).then(work);
    return access == Access.R2DBC
        ? Access.REACTIVE.fencedTransaction(name, body)
        : Access.blocking(task -> access.methods().fencedTransaction(name, task), body);
  }

  private Mono<Void> inner(Access access, Mono<Void> beforeCommit) {
    return access.newTransaction(access.fence().then(access.increment(name, 0)).then(beforeCommit));
  }

  private static Mono<String> query(Access access, String sql) {
    return access == Access.R2DBC
        ? Bank.REACTIVE_SQL.sql(sql).map(row -> String.valueOf(row.get(0))).one()
        : Mono.fromCallable(() -> Bank.SQL.queryForObject(sql, String.class));
  }

  private static Mono<Void> execute(Access access, String sql) {
    return access == Access.R2DBC
        ? Bank.REACTIVE_SQL.sql(sql).then()
        : Mono.fromRunnable(() -> Bank.SQL.execute(sql));
  }

  private Mono<Void> endOuterSession() {
    String kill =
        Bank.H2
            ? "SELECT ABORT_SESSION(%s)"
            : Bank.MYSQL ? "KILL %s" : "SELECT pg_terminate_backend(%s, 10000)";
    var admin = new JdbcTemplate(new DriverManagerDataSource(Bank.JDBC_URL));
    return Mono.fromRunnable(() -> admin.execute(kill.formatted(session)));
  }

  private boolean hasRow(JdbcTemplate sql) {
    return !sql.queryForList("SELECT fence FROM holdfast_fence WHERE resource = ?", name).isEmpty();
  }

  private Mono<Void> assertRowIsLocked() {
    return Mono.fromCallable(
            () -> {
              try (var rival = DriverManager.getConnection(Bank.JDBC_URL)) {
                rival.setAutoCommit(false);
                var newer = new FencingToken(Long.MAX_VALUE, 1);
                return assertThrows(
                    SQLTimeoutException.class,
                    () -> FenceTable.admit(rival, name, newer, Duration.ofSeconds(1)));
              }
            })
        .then();
  }

  @ParameterizedTest
  @EnumSource
  void shouldTakeItsOwnFenceIfTheSuspendedSessionHasEnded(Access access) {
    assumeFalse(Bank.H2, "the shared pools would keep the aborted session");
    assertThrows(
        RuntimeException.class,
        outer(access, endOuterSession().then(inner(access, Mono.empty())))::block);
    assertEquals(1, Bank.balance(name));
    assertTrue(hasRow(Bank.SQL));
  }

  @ParameterizedTest
  @EnumSource
  void shouldRollBackIfTheSuspendedSessionEndsAfterTheFence(Access access) {
    assumeFalse(Bank.H2, "the shared pools would keep the aborted session");
    var failure = new AtomicReference<Throwable>();
    assertThrows(
        RuntimeException.class,
        outer(access, inner(access, endOuterSession()).doOnError(failure::set))::block);
    assertEquals(0, Bank.balance(name));
    assertInstanceOf(ConcurrencyFailureException.class, failure.get());
  }

  @ParameterizedTest
  @CsvSource({"JDBC, false", "JDBC, true", "R2DBC, false", "R2DBC, true"})
  void shouldBeFencedAfterAnErrorInTheSuspendedTransaction(Access access, boolean savepoint) {
    assumeFalse(Bank.H2 || Bank.MYSQL, "only PostgreSQL aborts a transaction for every error");
    Mono<Void> error =
        execute(access, savepoint ? "SAVEPOINT item" : "SELECT 1")
            .then(execute(access, "SELECT 1 / 0").onErrorComplete());
    Mono<Void> work =
        error.then(inner(access, assertRowIsLocked())).then(Mono.error(new ArithmeticException()));
    assertThrows(ArithmeticException.class, outer(access, work)::block);
    assertEquals(1, Bank.balance(name));
    assertEquals(!savepoint, hasRow(Bank.SQL));
  }

  @ParameterizedTest
  @CsvSource({"JDBC, false", "JDBC, true", "R2DBC, false", "R2DBC, true"})
  void shouldRestoreTheFenceAfterATruncate(Access access, boolean inNewTransaction) {
    Bank.SQL.execute("CREATE TABLE IF NOT EXISTS holdfast_scratch (id INT)");
    Mono<Void> again = access.fence().then(assertRowIsLocked());
    outer(
            access,
            execute(access, "TRUNCATE TABLE holdfast_scratch")
                .then(inNewTransaction ? access.newTransaction(again).then(access.fence()) : again))
        .block();
    Bank.SQL.execute("DROP TABLE holdfast_scratch");
  }

  @Test
  void shouldKeepAFenceThatPrecedesASavepoint() {
    METHODS.fencedTransaction(
        name,
        () -> {
          var status = TransactionAspectSupport.currentTransactionStatus();
          status.rollbackToSavepoint(status.createSavepoint());
          inner(Access.JDBC, Mono.empty()).block();
        });
    assertEquals(1, Bank.balance(name));
  }

  @Test
  void shouldForgetAFenceThatFollowsASavepoint() {
    assumeFalse(Bank.MYSQL, "InnoDB can keep the lock");
    METHODS.lockedTransaction(
        name,
        () -> {
          var status = TransactionAspectSupport.currentTransactionStatus();
          Object savepoint = status.createSavepoint();
          CurrentTransaction.fence();
          status.rollbackToSavepoint(savepoint);
          inner(Access.JDBC, Mono.empty()).block();
        });
    assertTrue(hasRow(Bank.SQL));
  }

  @Test
  void shouldNotRelyOnATransactionThatHasCommitted() {
    var callback =
        new TransactionSynchronization() {
          @Override
          public void afterCommit() {
            inner(Access.JDBC, assertRowIsLocked()).block();
          }
        };
    METHODS.fencedTransaction(
        name, () -> TransactionSynchronizationManager.registerSynchronization(callback));
    assertEquals(1, Bank.balance(name));
  }

  @Test
  void shouldVerifyOrRefuseAFenceWhileTheSuspendedTransactionReadsALongResult() {
    String digits =
        IntStream.range(0, 50)
            .mapToObj(i -> "SELECT " + i + " AS n")
            .collect(Collectors.joining(" UNION ALL ", "(", ")"));
    String rows = "SELECT a.n FROM %1$s a, %1$s b, %1$s c".formatted(digits);
    Mono<Void> reactive =
        outer(
            Access.R2DBC,
            Bank.REACTIVE_SQL
                .sql(rows)
                .fetch()
                .all()
                .index()
                .concatMap(
                    row -> row.getT1() < 3 ? inner(Access.R2DBC, Mono.empty()) : Mono.empty())
                .then());
    reactive.block();
    var streaming = new JdbcTemplate(Bank.SQL.getDataSource());
    streaming.setFetchSize(Bank.MYSQL_SERVER ? Integer.MIN_VALUE : 10);
    Runnable stream =
        () -> {
          try (var all = streaming.queryForStream(rows, (row, index) -> index)) {
            all.limit(3).forEach(row -> inner(Access.JDBC, Mono.empty()).block());
          }
        };
    assertRefusedIf(Bank.MYSQL, () -> METHODS.fencedTransaction(name, stream));
    assertEquals(Bank.MYSQL ? 3 : 6, Bank.balance(name));
  }

  private static void assertRefusedIf(boolean unverifiable, Runnable call) {
    if (unverifiable) {
      String error = assertThrows(IllegalStateException.class, call::run).getMessage();
      assertTrue(error.contains("Fence only the inner transaction"), error);
    } else {
      call.run();
    }
  }

  @Test
  void shouldNotTakeAnUnknownDriverForABusyOne() {
    assertEquals(BusyConnections.Activity.UNKNOWN, BusyConnections.ofMariaDb(new Object()));
  }

  @Test
  void shouldAddNoRowToAResultThatTheSuspendedTransactionReads() {
    String rows =
        IntStream.range(0, 300)
            .mapToObj(i -> "SELECT " + i)
            .collect(Collectors.joining(" UNION ALL "));
    Mono<Long> count =
        Bank.REACTIVE_SQL
            .sql(rows)
            .fetch()
            .all()
            .concatMap(row -> Access.R2DBC.newTransaction(ReactiveLocks.fence()).thenReturn(row))
            .count();
    outer(Access.R2DBC, count.doOnNext(read -> assertEquals(300, read)).then()).block();
  }

  @Test
  void shouldNotReadAheadInAStreamedResult() {
    assumeTrue(Bank.MYSQL && !Bank.MYSQL_SERVER);
    var streaming = new JdbcTemplate(Bank.SQL.getDataSource());
    streaming.setFetchSize(10);
    ResultSetExtractor<Boolean> isLoaded =
        rows -> {
          assertRefusedIf(true, inner(Access.JDBC, Mono.empty())::block);
          return rows.unwrap(org.mariadb.jdbc.client.result.Result.class).loaded();
        };
    METHODS.fencedTransaction(
        name, () -> assertFalse(streaming.query("SELECT * FROM seq_1_to_1000", isLoaded)));
  }

  @Test
  void shouldRefuseAFenceDuringACopyOfTheSuspendedTransaction() {
    assumeFalse(Bank.H2 || Bank.MYSQL);
    ConnectionCallback<Long> load =
        connection -> {
          var copy =
              connection.unwrap(PGConnection.class).getCopyAPI().copyIn("COPY ledger FROM STDIN");
          assertRefusedIf(true, inner(Access.JDBC, Mono.empty())::block);
          return copy.endCopy();
        };
    METHODS.fencedTransaction(name, () -> Bank.SQL.execute(load));
    assertEquals(0, Bank.balance(name));
  }

  @Test
  void shouldRestoreAReactiveFenceThatASavepointHasUndone() {
    Access access = Access.R2DBC;
    Mono<Void> undone =
        execute(access, "SAVEPOINT item")
            .then(access.fence())
            .then(execute(access, "ROLLBACK TO SAVEPOINT item"));
    Access.REACTIVE
        .lockedTransaction(name, undone.then(inner(access, assertRowIsLocked())))
        .block();
    assertTrue(hasRow(Bank.SQL));
  }

  @ParameterizedTest
  @CsvSource({
    "JDBC, TRANSACTION READ ONLY",
    "R2DBC, TRANSACTION READ ONLY",
    "JDBC, LOCAL ROLE pg_monitor",
    "R2DBC, LOCAL ROLE pg_monitor"
  })
  void shouldRelyOnATransactionThatHasGivenUpItsRights(Access access, String setting) {
    assumeFalse(Bank.H2 || Bank.MYSQL);

    outer(access, execute(access, "SET " + setting).then(inner(access, Mono.empty()))).block();

    assertEquals(1, Bank.balance(name));
  }

  @Test
  void shouldRestoreAReactiveFenceUnderARoleThatMayWrite() {
    assumeFalse(Bank.H2 || Bank.MYSQL);
    Access access = Access.R2DBC;
    Bank.SQL.execute("GRANT SELECT ON holdfast_fence TO pg_write_all_data");
    Mono<Void> undone =
        execute(access, "SET LOCAL ROLE pg_write_all_data")
            .then(execute(access, "SAVEPOINT item"))
            .then(access.fence())
            .then(execute(access, "ROLLBACK TO SAVEPOINT item"));

    Access.REACTIVE
        .lockedTransaction(name, undone.then(inner(access, assertRowIsLocked())))
        .block();

    assertTrue(hasRow(Bank.SQL));
  }

  @Test
  void shouldNotTakeAnIdleConnectionForABusyOne() {
    assumeTrue(Bank.MYSQL, "the commit stands for DDL, which commits only there");
    Access access = Access.R2DBC;
    String forget = "DELETE FROM holdfast_fence WHERE resource = '" + name + "'";
    for (int i = 0; i < 40; i++) {
      outer(
              access,
              execute(access, forget)
                  .then(execute(access, "COMMIT"))
                  .then(inner(access, Mono.empty()))
                  .then(Mono.fromRunnable(() -> assertTrue(hasRow(Bank.SQL))))
                  .then(access.fence()))
          .block();
    }
  }

  @Test
  void shouldFenceTheDatabaseOfEachTenant() {
    var next =
        new ArrayDeque<DataSource>(
            List.of(Bank.SQL.getDataSource(), Managers.SECOND_SQL.getDataSource()));
    var transactions = newTransactions(() -> next.remove().getConnection());
    METHODS.locked(
        name,
        () ->
            transactions.executeWithoutResult(outer -> {
              CurrentTransaction.fence();
              transactions.executeWithoutResult(inner -> CurrentTransaction.fence());
            }));
    assertTrue(hasRow(Managers.SECOND_SQL));
  }

  @Test
  void shouldFenceTheReactiveDatabaseOfEachTenant() {
    assumeTrue(Bank.H2, "a routing factory has one dialect");
    assertFalse(hasRow(Managers.SECOND_SQL));
    ConnectionFactory main = Bank.REACTIVE_SQL.getConnectionFactory();
    var next =
        new ArrayDeque<>(List.of(main, ConnectionFactories.get("r2dbc:h2:mem://sa@/second")));
    var routing =
        new DelegatingConnectionFactory(main) {
          @Override
          public Mono<? extends io.r2dbc.spi.Connection> create() {
            return Mono.from(next.remove().create());
          }
        };
    var transactions =
        Managers.bean(
            TransactionalOperator.create(
                new R2dbcTransactionManager(routing),
                new DefaultTransactionDefinition(TransactionDefinition.PROPAGATION_REQUIRES_NEW)));
    Mono<Void> inner = transactions.transactional(ReactiveLocks.fence());
    Access.REACTIVE
        .locked(name, transactions.transactional(ReactiveLocks.fence().then(inner)))
        .block();
    assertTrue(hasRow(Managers.SECOND_SQL));
  }

  @Test
  void shouldAdviseCreatingTheTableInEveryTenantsDatabase() {
    var blocking = newTransactions(() -> DriverManager.getConnection("jdbc:h2:mem:"));
    var reactive =
        Managers.bean(
            TransactionalOperator.create(
                new R2dbcTransactionManager(ConnectionFactories.get("r2dbc:h2:mem:///empty"))));

    for (Exception failure :
        List.<Exception>of(
            assertThrows(
                org.springframework.jdbc.BadSqlGrammarException.class,
                () ->
                    METHODS.locked(
                        name,
                        () -> blocking.executeWithoutResult(status -> CurrentTransaction.fence()))),
            assertThrows(
                org.springframework.r2dbc.BadSqlGrammarException.class,
                Access.REACTIVE.locked(name, reactive.transactional(ReactiveLocks.fence()))
                    ::block))) {
      assertTrue(failure.getMessage().contains("in every tenant's database"), failure.getMessage());
    }
  }

  @Test
  void shouldRelyOnTheFenceOfATenantWhoseSchemaSharesTheTable() {
    assumeFalse(Bank.MYSQL, "a schema is a catalog there");
    Bank.SQL.execute("CREATE SCHEMA IF NOT EXISTS holdfast_tenant");
    var opened = new AtomicInteger();
    var transactions =
        newTransactions(() -> {
          Connection connection = DriverManager.getConnection(Bank.JDBC_URL);
          try (var statement = connection.createStatement()) {
            if (opened.getAndIncrement() > 0) {
              statement.execute(
                  Bank.H2
                      ? "SET SCHEMA holdfast_tenant; SET SCHEMA_SEARCH_PATH holdfast_tenant, public"
                      : "SET search_path = holdfast_tenant, public");
            }
          }
          return connection;
        });

    METHODS.locked(
        name,
        () ->
            transactions.executeWithoutResult(outer -> {
              CurrentTransaction.fence();
              transactions.executeWithoutResult(first -> CurrentTransaction.fence());
              transactions.executeWithoutResult(second -> CurrentTransaction.fence());
            }));
    assertTrue(hasRow(Bank.SQL));
    Bank.SQL.execute("DROP SCHEMA holdfast_tenant");
  }

  @Test
  void shouldSendOnlyTheFencesOwnStatementsWithoutASuspendedTransaction() {
    METHODS.fencedTransaction(name, () -> {});
    var sent = new ArrayList<String>();
    var transactions =
        newTransactions(() -> {
          Connection real = DriverManager.getConnection(Bank.JDBC_URL);
          MethodInterceptor record =
              call -> {
                String method = call.getMethod().getName();
                if (method.matches(".*Statement|getSchema|isValid")) {
                  sent.add(method.startsWith("prepare") ? (String) call.getArguments()[0] : method);
                }
                return call.getMethod().invoke(real, call.getArguments());
              };
          return ProxyFactory.getProxy(Connection.class, record);
        });
    METHODS.locked(
        name, () -> transactions.executeWithoutResult(status -> CurrentTransaction.fence()));

    String insert = "INSERT INTO holdfast_fence (fence, resource) VALUES (?, ?) ON ";
    String select = "SELECT fence FROM holdfast_fence WHERE resource = ?";
    String update =
        "UPDATE holdfast_fence SET fence = ? WHERE resource = ? AND (fence IS NULL OR fence <= ?)";
    String upsert =
        insert
            + "CONFLICT (resource) DO UPDATE SET fence = EXCLUDED.fence WHERE holdfast_fence.fence <= EXCLUDED.fence";
    var onMySql =
        List.of(
            insert + "DUPLICATE KEY UPDATE resource = resource",
            select + " FOR UPDATE",
            select,
            update,
            select + " FOR UPDATE");
    sent.replaceAll(sql -> sql.replaceFirst("`.*`\\.", ""));
    var onH2 = List.of(update, select + " FOR UPDATE");
    assertEquals(Bank.MYSQL ? onMySql : Bank.H2 ? onH2 : List.of(upsert), sent);
  }

  private interface Connections {
    Connection open() throws SQLException;
  }

  private static TransactionTemplate newTransactions(Connections connections) {
    var source =
        new DriverManagerDataSource() {
          @Override
          public Connection getConnection() throws SQLException {
            return connections.open();
          }
        };
    return new TransactionTemplate(
        Managers.bean(new DataSourceTransactionManager(source)),
        new DefaultTransactionDefinition(TransactionDefinition.PROPAGATION_REQUIRES_NEW));
  }
}
