package io.holdfast.locks.fencing;

import io.holdfast.kv.FencingToken;
import io.holdfast.kv.InvalidArgumentException;
import io.holdfast.locks.internal.fence.FenceFailures;
import io.holdfast.locks.internal.fence.OutdatedSnapshotException;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.SQLTimeoutException;
import java.time.Duration;
import java.util.Map;

/**
 * Fences database transactions through a separate table. Use it for resources without a token
 * column, such as several tables or rows that can be deleted. Thread-safe if each thread has its
 * own connection.
 *
 * <p>Call {@link #admit} at the start of a transaction. The fence row stays locked until the
 * transaction ends, so transactions on one resource run one at a time. To avoid deadlocks, always
 * admit several resources in the same order.
 */
public final class FenceTable {
  /**
   * The statement that creates the table in PostgreSQL and H2. {@link #createStatement} has the one
   * for each database.
   */
  public static final String CREATE =
      "CREATE TABLE holdfast_fence ("
          + "resource VARCHAR(200) NOT NULL PRIMARY KEY, "
          + "fence VARCHAR(39) NOT NULL)";

  /** The statement that creates the table in Oracle, where {@code RESOURCE} is a reserved word. */
  public static final String CREATE_ORACLE =
      "CREATE TABLE holdfast_fence ("
          + "\"RESOURCE\" VARCHAR2(200 CHAR) NOT NULL PRIMARY KEY, "
          + "fence VARCHAR2(39) NOT NULL)";

  /**
   * The statement that creates the table in MySQL and MariaDB. Their text columns ignore case,
   * accents and trailing spaces, so that different locks would share a row. Engines such as MyISAM
   * lock no rows.
   */
  public static final String CREATE_MYSQL =
      "CREATE TABLE holdfast_fence ("
          + "resource VARBINARY(800) NOT NULL PRIMARY KEY, "
          + "fence VARCHAR(39) NOT NULL) ENGINE=InnoDB";

  /** The driver sends Unicode, and converting the key to it would lock other rows. */
  private static final String CREATE_SQL_SERVER =
      "CREATE TABLE holdfast_fence ("
          + "resource NVARCHAR(200) COLLATE Latin1_General_100_BIN2 NOT NULL PRIMARY KEY, "
          + "fence VARCHAR(39) NOT NULL)";

  private static final Duration DEFAULT_WAIT = Duration.ofSeconds(50);

  private static final JdbcFence ROWS = new JdbcFence("holdfast_fence", "resource", "fence");
  private static final JdbcFence ORACLE_ROWS =
      new JdbcFence("holdfast_fence", "\"RESOURCE\"", "fence");

  private FenceTable() {}

  /**
   * Returns the statement that creates the table in the connection's database.
   *
   * @param connection a connection to the database
   * @return the statement, for a migration
   * @throws SQLException if the database reports an error
   */
  public static String createStatement(Connection connection) throws SQLException {
    return switch (Dialect.of(connection)) {
      case ORACLE -> CREATE_ORACLE;
      case MYSQL -> CREATE_MYSQL;
      case SQL_SERVER -> CREATE_SQL_SERVER;
      case POSTGRESQL, H2, OTHER -> CREATE;
    };
  }

  /**
   * Calls {@link #admit(Connection, String, FencingToken, Duration)} with a wait of 50 seconds.
   *
   * @param connection the transaction's connection
   * @param resource up to 200 characters, typically the lock name
   * @param token the caller's token
   * @throws SQLException if the database reports an error
   */
  public static void admit(Connection connection, String resource, FencingToken token)
      throws SQLException {
    admit(connection, resource, token, DEFAULT_WAIT);
  }

  /**
   * Checks a token and locks the resource for the rest of the transaction. Call this before reading
   * the data to be changed. Later reads see the writes of every earlier holder.
   *
   * @param connection the transaction's connection
   * @param resource up to 200 characters, typically the lock name
   * @param token the caller's token
   * @param maxWait how long to wait for another transaction on the resource, rounded up to seconds;
   *     H2 applies its own lock timeout instead
   * @throws StaleTokenException if the resource has seen a newer token; roll the transaction back
   * @throws InvalidArgumentException if the connection is in auto-commit mode, or the wait is not
   *     positive
   * @throws SQLTimeoutException if the wait ends; roll the transaction back
   * @throws SQLException with SQL state 40001 if the transaction's snapshot is older than an
   *     earlier holder's commit; retry the transaction
   */
  public static void admit(
      Connection connection, String resource, FencingToken token, Duration maxWait)
      throws SQLException {
    admit(connection, resource, token, maxWait, true);
  }

  /**
   * Does the same as {@link #admit(Connection, String, FencingToken, Duration)}, in a transaction
   * that has read nothing yet. On MySQL and MariaDB this leaves the transaction without a snapshot,
   * so that it can still wait for further resources and then read their current data.
   *
   * @param connection the transaction's connection
   * @param resource up to 200 characters, typically the lock name
   * @param token the caller's token
   * @param maxWait how long to wait for another transaction on the resource
   * @throws SQLException if the wait ends or the database reports an error
   */
  public static void admitBeforeAnyRead(
      Connection connection, String resource, FencingToken token, Duration maxWait)
      throws SQLException {
    admit(connection, resource, token, maxWait, false);
  }

  private static void admit(
      Connection connection,
      String resource,
      FencingToken token,
      Duration maxWait,
      boolean mayHaveRead)
      throws SQLException {
    if (connection.getAutoCommit()) {
      throw new InvalidArgumentException(
          "resource '"
              + resource
              + "' can only be fenced in a transaction: call setAutoCommit(false) first");
    }
    if (maxWait.isNegative() || maxWait.isZero()) {
      throw new InvalidArgumentException(
          "cannot fence resource '" + resource + "': the wait must be positive, got " + maxWait);
    }
    Dialect dialect = Dialect.of(connection);
    JdbcFence rows = dialect == Dialect.ORACLE ? ORACLE_ROWS : ROWS;
    var write = new RowWrite(connection, rows, resource, token, Map.of());
    // H2 would apply a statement's timeout to the whole session.
    if (dialect != Dialect.H2) {
      write.limitTo(maxWait);
    }
    try {
      if (dialect == Dialect.MYSQL) {
        write.lockOrInsert();
        if (mayHaveRead && write.isChangedSinceSnapshot()) {
          throw new OutdatedSnapshotException(resource, null);
        }
      }
      if (dialect != Dialect.POSTGRESQL || !write.upsertToken()) {
        JdbcFence.write(write, true);
      }
    } catch (SQLException e) {
      throw FenceFailures.explain(e, resource, dialect == Dialect.MYSQL);
    }
  }
}
