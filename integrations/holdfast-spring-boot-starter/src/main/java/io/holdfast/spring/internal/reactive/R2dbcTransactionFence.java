package io.holdfast.spring.internal.reactive;

import static io.holdfast.locks.internal.rows.FenceRows.NONE;

import io.holdfast.kv.FencingToken;
import io.holdfast.locks.fencing.FenceTable;
import io.holdfast.locks.fencing.StaleTokenException;
import io.holdfast.locks.internal.fence.FenceFailures;
import io.holdfast.locks.internal.rows.FenceRows;
import io.holdfast.spring.internal.hold.Grant;
import io.holdfast.spring.internal.hold.GuardedTransaction;
import io.holdfast.spring.internal.transaction.MySql;
import io.r2dbc.spi.ConnectionFactory;
import io.r2dbc.spi.R2dbcException;
import io.r2dbc.spi.R2dbcTimeoutException;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import org.springframework.dao.CannotAcquireLockException;
import org.springframework.dao.ConcurrencyFailureException;
import org.springframework.r2dbc.connection.ConnectionHolder;
import org.springframework.r2dbc.core.DatabaseClient;
import org.springframework.transaction.reactive.TransactionContext;
import org.springframework.transaction.reactive.TransactionSynchronization;
import org.springframework.transaction.reactive.TransactionSynchronizationManager;
import reactor.core.publisher.Mono;
import reactor.util.context.ContextView;

/** Does what {@link FenceTable} does, in the R2DBC connection of a Spring transaction. */
final class R2dbcTransactionFence {
  private static final String INSERT =
      "INSERT INTO holdfast_fence (resource, fence) VALUES (:resource, :token)";
  private static final String SELECT =
      "SELECT fence FROM holdfast_fence WHERE resource = :resource";
  private static final String UPDATE =
      "UPDATE holdfast_fence SET fence = :token WHERE resource = :resource";

  private final DatabaseClient client;
  private final String product;
  private final TransactionContext transaction;
  private final Grant grant;
  private final boolean mayHaveRead;

  private R2dbcTransactionFence(
      ConnectionFactory database, ContextView context, Grant grant, boolean mayHaveRead) {
    this.grant = grant;
    this.mayHaveRead = mayHaveRead;
    this.client = DatabaseClient.create(database);
    this.product = database.getMetadata().getName();
    this.transaction = context.get(TransactionContext.class);
  }

  /** Other databases would need their own way to limit the wait. */
  static boolean supports(String product) {
    return MySql.is(product) || product.equals("PostgreSQL") || product.equals("H2");
  }

  static Mono<Void> admit(Grant grant, boolean mayHaveRead) {
    return Mono.deferContextual(
        context -> {
          GuardedTransaction guarded = ContextTransactions.guard(context);
          List<ConnectionFactory> databases = guarded == null ? List.of() : databases(context);
          if (guarded == null
              || databases.size() != 1
              || !supports(databases.get(0).getMetadata().getName())) {
            throw new IllegalStateException(
                ("cannot fence '%s': this needs an R2DBC transaction on PostgreSQL, MySQL, MariaDB"
                        + " or H2, and none on another database; add @Transactional, or end the other")
                    .formatted(grant.name()));
          }
          ConnectionFactory database = databases.get(0);
          if (!guarded.needsFence(database, grant)) {
            return Mono.empty();
          }
          return new R2dbcTransactionFence(database, context, grant, mayHaveRead)
              .write()
              .then(Mono.fromRunnable(() -> guarded.fenced(database, grant)));
        });
  }

  /** Warns if an unfenced method may read from the old snapshot of the pipeline's transaction. */
  static void warnOfSnapshot(String lock, ContextView context) {
    TransactionContext spring = context.get(TransactionContext.class);
    if (databases(context).stream().anyMatch(each -> MySql.is(each.getMetadata().getName()))) {
      MySql.warnOfSnapshot(
          lock,
          spring.getCurrentTransactionIsolationLevel(),
          spring.isCurrentTransactionReadOnly());
    }
  }

  private static List<ConnectionFactory> databases(ContextView context) {
    TransactionContext spring = context.get(TransactionContext.class);
    synchronized (spring) {
      return spring.getResources().entrySet().stream()
          .filter(resource -> resource.getValue() instanceof ConnectionHolder)
          .map(resource -> (ConnectionFactory) resource.getKey())
          .toList();
    }
  }

  /** Takes the same steps as {@link FenceRows#admit}. */
  private Mono<Void> write() {
    FenceRows rows = grant.rows();
    Mono<Void> named = lock(rows.name()).flatMap(seen -> store(rows.name(), seen));
    Mono<Void> own = lock(rows.own()).flatMap(seen -> store(rows.own(), seen));
    Mono<Void> steps =
        rows.isDefault()
            ? named.onErrorResume(
                StaleTokenException.class,
                stale ->
                    isOfOtherBucket(stale.newest())
                        .flatMap(other -> other ? own : Mono.error(stale)))
            : lock(rows.name())
                .flatMap(
                    seen ->
                        lock(rows.own()).filter(its -> FenceRows.isOwn(seen, its, grant.token())))
                .flatMap(its -> named)
                .then(own);
    return steps.onErrorMap(this::explain);
  }

  private Mono<Boolean> isOfOtherBucket(FencingToken token) {
    return token.incarnation() == grant.token().incarnation()
        ? Mono.just(false)
        : client.sql(grant.rows().findOthers("resource", token)).fetch().first().hasElement();
  }

  /** Replaces the token of a locked row. */
  private Mono<Void> store(String row, FencingToken newest) {
    if (newest.isAfter(grant.token())) {
      return Mono.error(new StaleTokenException("holdfast_fence " + row, grant.token(), newest));
    }
    return (mayHaveRead && MySql.is(product) ? read(SELECT, row) : Mono.just(newest))
        .filter(newest::equals)
        .switchIfEmpty(
            Mono.error(() -> new ConcurrencyFailureException(FenceFailures.outdated(row))))
        .then(execute(UPDATE, row, grant.token()));
  }

  /** Locks a row, inserting it if necessary, and emits its token. */
  private Mono<FencingToken> lock(String row) {
    return upsert(row)
        .then(read(SELECT + " FOR UPDATE", row))
        .switchIfEmpty(execute(INSERT, row, NONE).thenReturn(NONE));
  }

  /** Only the database can end a statement's wait. */
  private Mono<Void> upsert(String row) {
    long seconds = grant.fenceWait().toSeconds();
    if (MySql.is(product)) {
      return text("SELECT CAST(@@innodb_lock_wait_timeout AS CHAR)")
          .flatMap(
              before -> {
                Mono<Void> reset =
                    resetOnce("SET innodb_lock_wait_timeout = " + Long.parseLong(before));
                return client
                    .sql("SET innodb_lock_wait_timeout = " + seconds)
                    .then()
                    .then(
                        execute(INSERT + " ON DUPLICATE KEY UPDATE resource = resource", row, NONE))
                    .then(reset);
              });
    }
    if (product.equals("PostgreSQL")) {
      String limit = "SELECT set_config('lock_timeout', :time, true)";
      return text("SHOW lock_timeout")
          .flatMap(
              before ->
                  client
                      .sql(limit)
                      .bind("time", seconds + "s")
                      .then()
                      .then(
                          execute(
                              INSERT
                                  + " ON CONFLICT (resource) DO UPDATE SET fence = holdfast_fence.fence",
                              row,
                              NONE))
                      .then(client.sql(limit).bind("time", before).then()));
    }
    // H2 limits the wait of the locking read by itself.
    return Mono.empty();
  }

  /** Returns a statement that runs at most once, and at the latest when the transaction ends. */
  private Mono<Void> resetOnce(String sql) {
    var pending = new AtomicBoolean(true);
    Mono<Void> reset =
        Mono.defer(() -> pending.getAndSet(false) ? client.sql(sql).then() : Mono.empty());
    new TransactionSynchronizationManager(transaction)
        .registerSynchronization(
            new TransactionSynchronization() {
              @Override
              public Mono<Void> beforeCompletion() {
                return reset;
              }
            });
    return reset;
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

  private Mono<String> text(String sql) {
    return client.sql(sql).map(row -> String.valueOf(row.get(0, String.class))).one();
  }

  private Throwable explain(Throwable failure) {
    if (failure.getCause() instanceof R2dbcException cause) {
      if (cause instanceof R2dbcTimeoutException
          || FenceFailures.isTimeout(
              cause.getSqlState(), cause.getErrorCode(), MySql.is(product))) {
        return new CannotAcquireLockException(FenceFailures.timedOut(grant.name()), cause);
      }
      if (cause.getErrorCode() == FenceFailures.RECORD_CHANGED) {
        return new ConcurrencyFailureException(FenceFailures.outdated(grant.name()), cause);
      }
    }
    return failure;
  }
}
