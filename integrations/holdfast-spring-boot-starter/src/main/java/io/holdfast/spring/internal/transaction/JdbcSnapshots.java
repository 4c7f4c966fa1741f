package io.holdfast.spring.internal.transaction;

import java.sql.Connection;
import java.sql.SQLException;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/**
 * Protects an unfenced method from the old snapshot of its caller's transaction; see {@link MySql}.
 */
public final class JdbcSnapshots {
  private JdbcSnapshots() {}

  /**
   * For the rest of this thread's transaction, fails a write to a row that the snapshot has
   * outdated.
   */
  public static void rejectOutdatedWrites(String lock) {
    if (TransactionSynchronizationManager.isCurrentTransactionReadOnly()) {
      return;
    }
    for (Connection connection : JdbcTransactionFence.connections().values()) {
      try {
        if (MySql.is(connection.getMetaData().getDatabaseProductName())
            && connection.getTransactionIsolation() == Connection.TRANSACTION_REPEATABLE_READ) {
          isolate(connection, lock);
        }
      } catch (SQLException e) {
        throw JdbcTransactionFence.translate(
            "preparing the transaction for lock '" + lock + "'", e);
      }
    }
  }

  private static void isolate(Connection connection, String lock) throws SQLException {
    try (var statement = connection.createStatement();
        var setting = statement.executeQuery(MySql.SHOW_SNAPSHOT_ISOLATION)) {
      if (!setting.next()) {
        MySql.warnOfSnapshot(lock);
      } else if (setting.getString(2).equals("OFF")) {
        statement.execute(MySql.SNAPSHOT_ISOLATION_ON);
        TransactionSynchronizationManager.registerSynchronization(new Reset(connection));
      }
    }
  }

  private record Reset(Connection connection) implements TransactionSynchronization {
    @Override
    public void afterCompletion(int status) {
      try (var statement = connection.createStatement()) {
        statement.execute(MySql.SNAPSHOT_ISOLATION_OFF);
      } catch (SQLException e) {
        throw JdbcTransactionFence.translate("resetting the connection", e);
      }
    }
  }
}
