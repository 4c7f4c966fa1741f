package io.holdfast.locks.fencing;

import io.holdfast.kv.FencingToken;
import io.holdfast.kv.InvalidArgumentException;
import java.sql.Connection;
import java.sql.SQLException;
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
   * The statement that creates the table, for a migration. For Oracle see {@link #CREATE_ORACLE}.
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

  private static final JdbcFence ROWS = new JdbcFence("holdfast_fence", "resource", "fence");
  private static final JdbcFence ORACLE_ROWS =
      new JdbcFence("holdfast_fence", "\"RESOURCE\"", "fence");

  private FenceTable() {}

  /**
   * Returns the statement that creates the table in the connection's database.
   *
   * @param connection a connection to the database
   * @return {@link #CREATE_ORACLE} for Oracle, otherwise {@link #CREATE}
   * @throws SQLException if the database reports an error
   */
  public static String createStatement(Connection connection) throws SQLException {
    return Dialect.of(connection) == Dialect.ORACLE ? CREATE_ORACLE : CREATE;
  }

  /**
   * Checks a token and locks the resource for the rest of the transaction. Call this before reading
   * the data to be changed.
   *
   * @param connection the transaction's connection
   * @param resource up to 200 characters, typically the lock name; some databases, such as MySQL,
   *     ignore case
   * @param token the caller's token
   * @throws StaleTokenException if the resource has seen a newer token; roll the transaction back
   * @throws InvalidArgumentException if the connection is in auto-commit mode
   * @throws SQLException if the database reports an error; see {@link JdbcFence#update}
   */
  public static void admit(Connection connection, String resource, FencingToken token)
      throws SQLException {
    if (connection.getAutoCommit()) {
      throw new InvalidArgumentException(
          "resource '"
              + resource
              + "' can only be fenced in a transaction: call setAutoCommit(false) first");
    }
    JdbcFence rows = Dialect.of(connection) == Dialect.ORACLE ? ORACLE_ROWS : ROWS;
    rows.put(connection, resource, token, Map.of());
  }
}
