package io.holdfast.spring.internal.reactive;

import static io.holdfast.locks.internal.rows.FenceRows.NONE;

import io.holdfast.kv.FencingToken;
import io.holdfast.locks.fencing.FenceTable;
import io.holdfast.locks.fencing.StaleTokenException;
import io.holdfast.locks.internal.fence.FenceFailures;
import io.holdfast.locks.internal.rows.FenceRows;
import io.holdfast.spring.internal.hold.Grant;
import io.holdfast.spring.internal.hold.GuardedTransaction;
import io.holdfast.spring.internal.hold.TakenFence;
import io.holdfast.spring.internal.transaction.MySql;
import io.r2dbc.spi.Connection;
import io.r2dbc.spi.ConnectionFactory;
import io.r2dbc.spi.R2dbcException;
import io.r2dbc.spi.R2dbcTimeoutException;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.WeakHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import org.springframework.dao.CannotAcquireLockException;
import org.springframework.dao.ConcurrencyFailureException;
import org.springframework.r2dbc.BadSqlGrammarException;
import org.springframework.r2dbc.connection.ConnectionHolder;
import org.springframework.r2dbc.core.DatabaseClient;
import org.springframework.transaction.reactive.TransactionSynchronization;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.util.context.ContextView;

/** Does what {@link FenceTable} does, in the R2DBC connection of a Spring transaction. */
record R2dbcTransactionFence(
    DatabaseClient client,
    FencedSession session,
    String product,
    Grant grant,
    boolean mayHaveRead) {
  private static final String INSERT =
      "INSERT INTO holdfast_fence (resource, fence) VALUES (:resource, :token)";
  private static final String SELECT =
      "SELECT fence FROM holdfast_fence WHERE resource = :resource";
  private static final String UPDATE =
      "UPDATE holdfast_fence SET fence = :token WHERE resource = :resource";

  /** A transaction may have given up its rights since its fence, and an error would abort it. */
  private static final String MAY_WRITE =
      "SELECT 1 FROM to_regclass('holdfast_fence') AS fence(oid)"
          + " WHERE current_setting('transaction_read_only') = 'off'"
          + " AND (CURRENT_USER = SESSION_USER OR NOT row_security_active(oid))"
          + " AND has_table_privilege(oid, 'SELECT') AND has_table_privilege(oid, 'UPDATE')";

  /** A rollback to a savepoint releases this lock with that of the row. */
  private static final String HAS_WRITTEN =
      "SELECT 1 FROM pg_locks WHERE pid = pg_backend_pid() AND mode = 'RowExclusiveLock'"
          + " AND relation = to_regclass('holdfast_fence')";

  private static final Set<ConnectionFactory> CHECKED =
      Collections.synchronizedSet(Collections.newSetFromMap(new WeakHashMap<>()));

  /** Other databases would need their own way to limit the wait. */
  static boolean supports(String product) {
    return MySql.is(product) || product.equals("PostgreSQL") || product.equals("H2");
  }

  static Mono<Void> admit(Grant grant, boolean mayHaveRead) {
    return Mono.deferContextual(context -> {
      GuardedTransaction guarded = ContextTransactions.guard(context);
      List<ConnectionFactory> databases = databases(context);
      String product = databases.size() == 1 ? databases.get(0).getMetadata().getName() : "";
      if (guarded == null || !supports(product)) {
        throw new IllegalStateException(
            ("cannot fence '%s': this needs an R2DBC transaction on PostgreSQL, MySQL, MariaDB"
                    + " or H2, and none on another database; add @Transactional, or end the other")
                .formatted(grant.name()));
      }
      ConnectionFactory database = databases.get(0);
      List<TakenFence> suspended = guarded.prepareFence(database, grant);
      Object connection =
          Objects.requireNonNull(ContextTransactions.resources(context).get(database));
      var session = new FencedSession((ConnectionHolder) connection, product);
      var fence =
          new R2dbcTransactionFence(
              DatabaseClient.create(database), session, product, grant, mayHaveRead);
      Mono<Void> own =
          fence
              .checkEngine()
              .then(fence.write())
              .then(Mono.fromSupplier(() -> guarded.fenced(database, session, grant)))
              .filter(first -> first && !product.equals("PostgreSQL"))
              .flatMap(first -> fence.checkBeforeCommit());
      return Flux.fromIterable(suspended)
          .map(taken ->
              taken.check(
                  R2dbcSuspendedFence.class,
                  first -> new R2dbcSuspendedFence(first, database, grant)))
          .concatMap(R2dbcSuspendedFence::tryRelyOn)
          .hasElement(true)
          .flatMap(relies -> relies ? Mono.empty() : own)
          .onErrorMap(fence::explain);
    });
  }

  /** Checks once for each factory, because the start-up does not reach every database. */
  private Mono<Void> checkEngine() {
    ConnectionFactory database = client.getConnectionFactory();
    return !MySql.is(product) || CHECKED.contains(database)
        ? Mono.empty()
        : requireTransactions(client).then(Mono.fromRunnable(() -> CHECKED.add(database)));
  }

  static Mono<Void> requireTransactions(DatabaseClient client) {
    return client
        .sql(MySql.SHOW_TABLE)
        .map(row -> String.valueOf(row.get(1, String.class)))
        .one()
        .doOnNext(MySql::requireTransactions)
        .then();
  }

  /** TRUNCATE or other DDL commits, and so releases the fence's row. */
  private Mono<Void> checkBeforeCommit() {
    return ContextTransactions.register(
        new TransactionSynchronization() {
          @Override
          public Mono<Void> beforeCommit(boolean readOnly) {
            grant.check();
            if (hasLeftTransaction(session.holder.getConnection())) {
              return Mono.error(
                  new IllegalStateException(
                      ("cannot commit under '%s': a statement such as TRUNCATE has ended the transaction, and any"
                              + " later ones were committed without the fence. Call ReactiveLocks.fence() after it")
                          .formatted(grant.name())));
            }
            return lockAgain().onErrorMap(R2dbcTransactionFence.this::explain);
          }
        });
  }

  private static List<ConnectionFactory> databases(ContextView context) {
    return ContextTransactions.resources(context).entrySet().stream()
        .filter(resource -> resource.getValue() instanceof ConnectionHolder)
        .map(resource -> (ConnectionFactory) resource.getKey())
        .toList();
  }

  /**
   * Locks the row of an earlier fence again, and writes only if it has lost the token. Emits
   * whether the fence is in place.
   */
  Mono<Boolean> repeat() {
    if (!product.equals("PostgreSQL")) {
      return lockAgain().thenReturn(true);
    }
    return hasRow(MAY_WRITE)
        .flatMap(may -> may ? lockAgain().thenReturn(true) : hasRow(HAS_WRITTEN));
  }

  private Mono<Boolean> hasRow(String query) {
    return client.sql(query).fetch().all().count().map(rows -> rows > 0);
  }

  private Mono<Void> lockAgain() {
    String row = grant.rows.tokenRow();
    // On PostgreSQL, only the write limits its wait for a rival.
    String lock = product.equals("PostgreSQL") ? " FOR UPDATE SKIP LOCKED" : " FOR UPDATE";
    return read(SELECT + lock, row)
        .filter(grant.token::equals)
        .hasElement()
        .flatMap(kept -> kept ? Mono.empty() : writeRows());
  }

  private Mono<Void> write() {
    return MySql.is(product)
        ? client.inConnection(R2dbcTransactionFence::beginAgain).then(writeRows())
        : writeRows();
  }

  /**
   * After DDL, MySQL commits each statement, so a fence would lock nothing. These two drivers know
   * that from the server's replies; with another, a begin could commit an open transaction.
   */
  static boolean hasLeftTransaction(Connection connection) {
    String driver = connection.getMetadata().getClass().getName();
    boolean known = driver.startsWith("org.mariadb.") || driver.startsWith("io.asyncer.");
    return known && connection.isAutoCommit();
  }

  private static Mono<Void> beginAgain(Connection connection) {
    return hasLeftTransaction(connection) ? Mono.from(connection.beginTransaction()) : Mono.empty();
  }

  /** Takes the same steps as {@link FenceRows#admit}. */
  private Mono<Void> writeRows() {
    FenceRows rows = grant.rows;
    Mono<Void> named = lock(rows.name()).flatMap(seen -> store(rows.name(), seen));
    Mono<Void> own = lock(rows.own()).flatMap(seen -> store(rows.own(), seen));
    if (rows.isDefault()) {
      return named.onErrorResume(
          StaleTokenException.class,
          stale -> isOfOtherBucket(stale.newest()).flatMap(is -> is ? own : Mono.error(stale)));
    }
    return lock(rows.name())
        .zipWhen(seen -> lock(rows.own()), (seen, its) -> FenceRows.isOwn(seen, its, grant.token))
        .flatMap(isOwn -> isOwn ? named : Mono.empty())
        .then(own);
  }

  private Mono<Boolean> isOfOtherBucket(FencingToken token) {
    return token.incarnation() == grant.token.incarnation()
        ? Mono.just(false)
        : client.sql(grant.rows.findOthers("resource", token)).fetch().first().hasElement();
  }

  /** Replaces the token of a locked row. */
  private Mono<Void> store(String row, FencingToken newest) {
    if (newest.isAfter(grant.token)) {
      return Mono.error(new StaleTokenException("holdfast_fence " + row, grant.token, newest));
    }
    return (mayHaveRead && MySql.is(product) ? read(SELECT, row) : Mono.just(newest))
        .filter(newest::equals)
        .switchIfEmpty(
            Mono.error(() -> new ConcurrencyFailureException(FenceFailures.outdated(row))))
        .then(execute(UPDATE, row, grant.token));
  }

  /** Locks a row, inserting it if necessary, and emits its token. */
  private Mono<FencingToken> lock(String row) {
    return upsert(row)
        .then(read(SELECT + " FOR UPDATE", row))
        .switchIfEmpty(execute(INSERT, row, NONE).thenReturn(NONE));
  }

  /** Only the database can end a statement's wait. H2 limits that of the locking read itself. */
  private Mono<Void> upsert(String row) {
    long seconds = grant.fenceWait().toSeconds();
    if (MySql.is(product)) {
      String limit = "SET innodb_lock_wait_timeout = ";
      var insert = execute(INSERT + " ON DUPLICATE KEY UPDATE resource = resource", row, NONE);
      return session
          .readLockTimeout(client)
          .flatMap(before -> resetOnce(limit + Long.parseLong(before)))
          .flatMap(reset -> client.sql(limit + seconds).then().then(insert).then(reset));
    }
    if (product.equals("PostgreSQL")) {
      String keep = " ON CONFLICT (resource) DO UPDATE SET fence = holdfast_fence.fence";
      var insert = setLockTimeout(seconds + "s").then(execute(INSERT + keep, row, NONE));
      return session.readLockTimeout(client).flatMap(old -> insert.then(setLockTimeout(old)));
    }
    return Mono.empty();
  }

  private Mono<Void> setLockTimeout(String time) {
    return client.sql("SELECT set_config('lock_timeout', :time, true)").bind("time", time).then();
  }

  /** Emits a statement that runs at most once, and at the latest when the transaction ends. */
  private Mono<Mono<Void>> resetOnce(String sql) {
    var pending = new AtomicBoolean(true);
    Mono<Void> reset =
        Mono.defer(() -> pending.getAndSet(false) ? client.sql(sql).then() : Mono.empty());
    var atTheEnd =
        new TransactionSynchronization() {
          @Override
          public Mono<Void> beforeCompletion() {
            return reset;
          }
        };
    return ContextTransactions.register(atTheEnd).thenReturn(reset);
  }

  private Mono<Void> execute(String sql, String row, FencingToken token) {
    return client.sql(sql).bind("resource", row).bind("token", token.toString()).then();
  }

  private Mono<FencingToken> read(String sql, String key) {
    return client
        .sql(sql)
        .bind("resource", key)
        .map(row -> FencingToken.parse(String.valueOf(row.get(0, String.class)).strip()))
        .one();
  }

  static Mono<String> text(DatabaseClient client, String sql) {
    return client.sql(sql).map(row -> String.valueOf(row.get(0, String.class))).one();
  }

  private Throwable explain(Throwable failure) {
    if (failure.getCause() instanceof R2dbcException cause) {
      int code = cause.getErrorCode();
      if (cause instanceof R2dbcTimeoutException
          || FenceFailures.isTimeout(cause.getSqlState(), code, MySql.is(product))) {
        return new CannotAcquireLockException(FenceFailures.timedOut(grant.name()), cause);
      }
      if (failure instanceof BadSqlGrammarException bad
          && FenceFailures.isMissingTable(cause.getSqlState())) {
        return new MissingTableException(grant.name(), bad);
      }
      if (code == FenceFailures.RECORD_CHANGED) {
        return new ConcurrencyFailureException(FenceFailures.outdated(grant.name()), cause);
      }
    }
    return failure;
  }

  /** Keeps the type that Spring gives this failure, whose constructor takes no message. */
  private static final class MissingTableException extends BadSqlGrammarException {
    private static final long serialVersionUID = 1;

    private final String resource;

    MissingTableException(String resource, BadSqlGrammarException original) {
      super("fencing", original.getSql(), original.getR2dbcException());
      this.resource = resource;
    }

    @Override
    public String getMessage() {
      return FenceFailures.missingTable(resource);
    }
  }
}
