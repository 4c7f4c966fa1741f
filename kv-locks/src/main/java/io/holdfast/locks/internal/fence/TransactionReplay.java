package io.holdfast.locks.internal.fence;

import java.sql.Connection;
import java.sql.DatabaseMetaData;
import java.sql.SQLException;

/**
 * MariaDB's driver can repeat a transaction's statements on a new connection. It then ignores their
 * update counts, by which a fence recognizes a stale token, and stops only at an error.
 */
public final class TransactionReplay {
  private TransactionReplay() {}

  /** Sends no statement. The driver reports every setting in its URL, however it was made. */
  public static boolean isEnabled(Connection connection) throws SQLException {
    DatabaseMetaData database = connection.getMetaData();
    return database != null
        && String.valueOf(database.getURL()).contains("transactionReplay=true")
        && !connection.getAutoCommit();
  }

  /**
   * Returns a statement that changes nothing, and fails if a row has a newer token. An overflow is
   * an error in every SQL mode, and its message quotes the expression.
   */
  public static String failIfNewer(String table, String id, String fence) {
    return ("UPDATE %1$s SET %3$s = EXP(1000 + LENGTH(CONCAT('stale fencing token: roll back', %3$s)))"
            + " WHERE %2$s = ? AND %3$s > ?")
        .formatted(table, id, fence);
  }
}
