package io.holdfast.spring.internal.transaction;

import io.holdfast.spring.internal.hold.GuardedTransaction;
import io.holdfast.spring.internal.hold.Libraries;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.springframework.jdbc.UncategorizedSQLException;
import org.springframework.jdbc.datasource.ConnectionHolder;
import org.springframework.jdbc.datasource.DataSourceTransactionManager;
import org.springframework.jdbc.datasource.JdbcTransactionObjectSupport;
import org.springframework.transaction.NoTransactionException;
import org.springframework.transaction.TransactionExecution;
import org.springframework.transaction.interceptor.TransactionAspectSupport;
import org.springframework.transaction.support.DefaultTransactionStatus;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/** Relates this thread's JDBC connections to its transactions, without opening any. */
public final class JdbcConnections {
  /** The SQL states of a statement that an active local or XA transaction forbids. */
  private static final Set<String> IN_TRANSACTION = Set.of("25001", "XAE07");

  private JdbcConnections() {}

  /** Returns the connections with their data sources. */
  static Map<ConnectionHolder, Object> bound() {
    var connections = new HashMap<ConnectionHolder, Object>();
    TransactionSynchronizationManager.getResourceMap()
        .forEach((database, resource) -> {
          if (resource instanceof ConnectionHolder holder && holder.getConnectionHandle() != null) {
            connections.put(holder, database);
          }
        });
    return connections;
  }

  /** Returns the connections that belong to no known transaction. */
  static List<ConnectionHolder> unknown() {
    var connections = bound().keySet();
    ThreadTransaction.all().stream()
        .filter(each -> each.execution != null || !each.finished)
        .forEach(each -> each.guard.connections.forEach(connections::remove));
    return List.copyOf(connections);
  }

  /** Returns the connection of a JDBC or JPA transaction, or else none. */
  static List<ConnectionHolder> of(@Nullable TransactionExecution execution) {
    return state(execution) instanceof JdbcTransactionObjectSupport jdbc
            && jdbc.hasConnectionHolder()
        ? List.of(jdbc.getConnectionHolder())
        : List.of();
  }

  static boolean isPlainJdbc(@Nullable TransactionExecution execution) {
    Object state = state(execution);
    return state != null && state.getClass().getNestHost() == DataSourceTransactionManager.class;
  }

  private static @Nullable Object state(@Nullable TransactionExecution execution) {
    return execution instanceof DefaultTransactionStatus status && status.hasTransaction()
        ? status.getTransaction()
        : null;
  }

  /** Returns the transaction of the innermost {@code @Transactional} method. */
  static @Nullable TransactionExecution declared() {
    try {
      return TransactionAspectSupport.currentTransactionStatus();
    } catch (NoTransactionException none) {
      return null;
    }
  }

  /** Fails if the method has joined a transaction whose end would go unnoticed. */
  public static void requireKnown(String lock) {
    List<ConnectionHolder> unknown = unknown();
    TransactionExecution declared = unknown.isEmpty() ? null : declared();
    if (declared != null
        && !declared.isNewTransaction()
        && isPlainJdbc(declared)
        && unknown.containsAll(of(declared))) {
      throw new IllegalStateException(
          ("cannot keep lock '%s' until the caller's transaction ends: make that transaction's"
                  + " manager a bean, or use REQUIRES_NEW")
              .formatted(lock));
    }
  }

  /** Fails if one of the transactions would read rows from before a lock that is taken now. */
  public static void requireNoSnapshot(String lock, List<GuardedTransaction> transactions) {
    if (!Libraries.MYSQL_DRIVER) {
      return;
    }
    for (GuardedTransaction transaction : transactions) {
      // JTA binds its connections only after the transaction has begun.
      for (Object holder :
          transaction.connections.isEmpty() ? unknown() : transaction.connections) {
        try {
          if (mayHaveSnapshot(((ConnectionHolder) holder).getConnection())) {
            throw MySql.oldSnapshot(
                lock, "spring.datasource.hikari.transaction-isolation=TRANSACTION_READ_COMMITTED");
          }
        } catch (SQLException e) {
          throw new UncategorizedSQLException("checking the snapshot for '" + lock + "'", null, e);
        }
      }
    }
  }

  private static boolean mayHaveSnapshot(Connection connection) throws SQLException {
    if (LazyFence.isUnopened(connection)
        || !MySql.is(connection.getMetaData().getDatabaseProductName())
        || connection.getTransactionIsolation() != Connection.TRANSACTION_REPEATABLE_READ) {
      return false;
    }
    // This changes nothing, and fails once the transaction has used a table.
    try (var statement = connection.createStatement()) {
      statement.execute("SET TRANSACTION READ WRITE");
      return false;
    } catch (SQLException e) {
      if (!IN_TRANSACTION.contains(String.valueOf(e.getSQLState()))) {
        throw e;
      }
      return true;
    }
  }
}
