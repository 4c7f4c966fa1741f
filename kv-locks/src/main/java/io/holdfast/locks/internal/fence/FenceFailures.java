package io.holdfast.locks.internal.fence;

import java.sql.SQLException;
import java.sql.SQLTimeoutException;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Recognizes and explains the ways in which a fence refuses a valid token. */
public final class FenceFailures {
  /** MariaDB's error for locking a row that changed after the transaction's snapshot. */
  public static final int RECORD_CHANGED = 1020;

  private static final int MYSQL_LOCK_WAIT_TIMEOUT = 1205;

  /** A cancelled statement or a lock timeout in PostgreSQL, MySQL, H2 and SQL Server. */
  private static final Set<String> TIMEOUTS = Set.of("57014", "55P03", "70100", "HYT00", "HY008");

  /** An unknown table in PostgreSQL, MySQL and H2. */
  private static final Set<String> NO_TABLE = Set.of("42P01", "42S02", "42S03", "42S04");

  private FenceFailures() {}

  /** Connector/J reports a lock timeout as SQL Server does a deadlock: as 40001 with code 1205. */
  public static boolean isTimeout(@Nullable String sqlState, int errorCode, boolean mySql) {
    return (mySql && errorCode == MYSQL_LOCK_WAIT_TIMEOUT)
        || (sqlState != null && TIMEOUTS.contains(sqlState));
  }

  /** Returns the exception to throw for a failed statement on the fence table. */
  public static SQLException explain(SQLException e, String resource, boolean mySql) {
    if (e instanceof SQLTimeoutException || isTimeout(e.getSQLState(), e.getErrorCode(), mySql)) {
      return new SQLTimeoutException(timedOut(resource), e.getSQLState(), e.getErrorCode(), e);
    }
    return mySql && e.getErrorCode() == RECORD_CHANGED
        ? new OutdatedSnapshotException(resource, e)
        : e;
  }

  public static String timedOut(String resource) {
    return "cannot fence '"
        + resource
        + "': another open transaction has locked its row in holdfast_fence, probably that of a"
        + " paused former holder, or one that this transaction has suspended. Retry later, and have the database end idle transactions"
        + " (idle_in_transaction_session_timeout in PostgreSQL, idle_transaction_timeout in MariaDB)";
  }

  public static boolean isMissingTable(@Nullable String sqlState) {
    return sqlState != null && NO_TABLE.contains(sqlState);
  }

  public static String missingTable(String resource) {
    return "cannot fence '"
        + resource
        + "': this transaction's database has no table holdfast_fence. Create it in every"
        + " tenant's database, and select the tenant before the first statement";
  }

  public static String outdated(String resource) {
    return "cannot fence '"
        + resource
        + "': this transaction reads from a snapshot that is older than the previous holder's"
        + " commit. Retry it, take the lock before it begins, or use READ COMMITTED";
  }
}
