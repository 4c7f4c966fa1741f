package io.holdfast.spring.internal.reactive;

import io.holdfast.spring.internal.transaction.MySql;
import org.springframework.r2dbc.connection.ConnectionHolder;
import org.springframework.r2dbc.core.DatabaseClient;
import reactor.core.publisher.Mono;

/**
 * The database session of an R2DBC fence. While it is sending a result it answers no query, so
 * another connection has to look for it. Thread-safe.
 */
final class FencedSession {
  private static final String MYSQL_SERVER = "DATABASE(), @@hostname, @@port";
  private static final String POSTGRESQL_SERVER = "EXTRACT(EPOCH FROM pg_postmaster_start_time())";

  final ConnectionHolder holder;
  private final boolean mySql;
  private volatile String identity = "";

  FencedSession(ConnectionHolder holder, String product) {
    this.holder = holder;
    this.mySql = MySql.is(product);
  }

  /** Emits the session's lock timeout, and learns its identity from the same query. */
  Mono<String> readLockTimeout(DatabaseClient client) {
    String query =
        mySql
            ? "SELECT CAST(@@innodb_lock_wait_timeout AS CHAR), CAST(CONCAT_WS(' ', CONNECTION_ID(), "
                + MYSQL_SERVER
                + ") AS CHAR)"
            : "SELECT current_setting('lock_timeout'), CONCAT_WS(' ', pg_backend_pid(), "
                + POSTGRESQL_SERVER
                + ")";
    return client
        .sql(query)
        .map(row -> {
          identity = String.valueOf(row.get(1, String.class));
          return String.valueOf(row.get(0, String.class));
        })
        .one();
  }

  /** Emits whether the session is still in its transaction, at the other connection's table. */
  Mono<Boolean> isSeenBy(DatabaseClient other) {
    String query =
        mySql
            ? "SELECT 1 FROM information_schema.processlist"
                + " WHERE id <> CONNECTION_ID() AND command <> 'Killed'"
                + " AND CAST(CONCAT_WS(' ', id, "
                + MYSQL_SERVER
                + ") AS CHAR) = :session"
            : "SELECT 1 FROM pg_locks JOIN pg_database ON database = pg_database.oid"
                + " WHERE datname = CURRENT_CATALOG AND relation = to_regclass('holdfast_fence')"
                + " AND mode = 'RowExclusiveLock' AND CONCAT_WS(' ', pid, "
                + POSTGRESQL_SERVER
                + ") = :session";
    return identity.isEmpty() || R2dbcTransactionFence.hasLeftTransaction(holder.getConnection())
        ? Mono.just(false)
        : other.sql(query).bind("session", identity).fetch().one().hasElement();
  }
}
