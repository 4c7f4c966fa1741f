package io.holdfast.spring.internal.transaction;

import io.holdfast.locks.fencing.FenceTable;
import io.holdfast.locks.internal.fence.FenceFailures;
import io.holdfast.spring.internal.hold.Grant;
import io.holdfast.spring.internal.hold.GuardedTransaction;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.SQLTimeoutException;
import java.sql.SQLTransactionRollbackException;
import java.util.HashMap;
import java.util.Map;
import org.springframework.dao.CannotAcquireLockException;
import org.springframework.dao.ConcurrencyFailureException;
import org.springframework.jdbc.UncategorizedSQLException;
import org.springframework.jdbc.datasource.ConnectionHolder;
import org.springframework.jdbc.support.SQLExceptionSubclassTranslator;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/** Checks tokens in the JDBC connection of a Spring transaction, which JPA also exposes. */
public final class JdbcTransactionFence {
  private JdbcTransactionFence() {}

  /**
   * Fences this thread's transaction.
   *
   * @param mayHaveRead false if the transaction has just begun
   */
  public static void admit(Grant grant, boolean mayHaveRead) {
    GuardedTransaction transaction = ThreadTransactions.guard();
    Map<Object, Connection> connections = transaction == null ? Map.of() : connections();
    if (transaction == null || connections.size() != 1) {
      throw new IllegalStateException(
          "cannot fence '%s': this needs a JDBC or JPA transaction on exactly one data source; add @Transactional"
              .formatted(grant.name()));
    }
    Object database = connections.keySet().iterator().next();
    Connection connection = connections.values().iterator().next();
    if (!transaction.needsFence(database, grant)) {
      return;
    }
    try {
      if (mayHaveRead) {
        FenceTable.admit(connection, grant.name(), grant.token(), grant.fenceWait());
      } else {
        FenceTable.admitBeforeAnyRead(connection, grant.name(), grant.token(), grant.fenceWait());
      }
    } catch (SQLTimeoutException e) {
      throw new CannotAcquireLockException(String.valueOf(e.getMessage()), e);
    } catch (SQLException e) {
      if (e instanceof SQLTransactionRollbackException
          && FenceFailures.outdated(grant.name()).equals(e.getMessage())) {
        throw new ConcurrencyFailureException(FenceFailures.outdated(grant.name()), e);
      }
      throw translate("fencing '" + grant.name() + "'", e);
    }
    transaction.fenced(database, grant);
  }

  /** Warns if an unfenced method may read from the old snapshot of this thread's transaction. */
  public static void warnOfSnapshot(String lock) {
    if (MySql.hasWarnedOfSnapshot()
        || TransactionSynchronizationManager.isCurrentTransactionReadOnly()) {
      return;
    }
    try {
      for (Connection connection : connections().values()) {
        if (MySql.is(connection.getMetaData().getDatabaseProductName())
            && connection.getTransactionIsolation() == Connection.TRANSACTION_REPEATABLE_READ) {
          MySql.warnOfSnapshot(lock);
        }
      }
    } catch (SQLException e) {
      throw translate("checking the transaction of lock '" + lock + "'", e);
    }
  }

  /** Returns the connections of this thread's transaction by data source. */
  private static Map<Object, Connection> connections() {
    var connections = new HashMap<Object, Connection>();
    TransactionSynchronizationManager.getResourceMap()
        .forEach(
            (database, resource) -> {
              if (resource instanceof ConnectionHolder holder
                  && holder.getConnectionHandle() != null) {
                connections.put(database, holder.getConnection());
              }
            });
    return connections;
  }

  private static RuntimeException translate(String task, SQLException e) {
    RuntimeException translated = new SQLExceptionSubclassTranslator().translate(task, null, e);
    return translated == null ? new UncategorizedSQLException(task, null, e) : translated;
  }
}
