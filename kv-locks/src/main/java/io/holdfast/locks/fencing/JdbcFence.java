package io.holdfast.locks.fencing;

import io.holdfast.kv.FencingToken;
import io.holdfast.kv.InvalidArgumentException;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.SQLTransactionRollbackException;
import java.util.Map;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Fences writes to a database table whose rows each store their latest token. The check is part of
 * the writing statement, so it needs no transaction. Thread-safe if each thread has its own
 * connection.
 *
 * <p>The token is stored in a nullable text column of at least {@value #TOKEN_LENGTH} characters,
 * such as {@code fence VARCHAR(39)}. The text has a fixed length and sorts in token order under
 * every collation.
 *
 * <p>Deleting a row discards its token. Mark the row as deleted instead, or use {@link FenceTable}.
 *
 * <p>Tested on PostgreSQL, H2, MariaDB and MySQL. Requires {@code SELECT … FOR UPDATE}, or SQL
 * Server's {@code UPDLOCK} hint, and a driver that reports matched rather than changed rows, as the
 * MySQL driver does by default.
 */
public final class JdbcFence {
  /** The length of a token's text form. */
  public static final int TOKEN_LENGTH = 39;

  /** A retry is needed only if the row changes between two statements. */
  private static final int MAX_ATTEMPTS = 4;

  private static final Pattern NAME =
      Pattern.compile(
          "(\\w+|\"[^\"]+\"|`[^`]+`)(\\.(\\w+|\"[^\"]+\"|`[^`]+`))*",
          Pattern.UNICODE_CHARACTER_CLASS);

  final String table;
  final String id;
  final String fence;

  /**
   * Creates a fence for a table.
   *
   * @param table the table's SQL name
   * @param id the primary key or another unique column
   * @param fence the column that stores the token
   * @throws InvalidArgumentException if a name is not an SQL identifier
   */
  public JdbcFence(String table, String id, String fence) {
    this.table = checkName(table);
    this.id = checkName(id);
    this.fence = checkName(fence);
  }

  /**
   * Updates a row unless it has a newer token. In a transaction the row stays locked, even if
   * {@code values} is empty, so the rest of the transaction is fenced too.
   *
   * @param connection the connection
   * @param row the value of the ID column
   * @param token the caller's token
   * @param values the new values by column name; may be empty or contain nulls
   * @return false if the row does not exist
   * @throws StaleTokenException if the row has a newer token; nothing is written
   * @throws SQLException if the database reports an error; retry the transaction on SQL state 40001
   */
  public boolean update(
      Connection connection,
      Object row,
      FencingToken token,
      Map<String, ? extends @Nullable Object> values)
      throws SQLException {
    return write(new RowWrite(connection, this, row, token, values), false);
  }

  /**
   * Updates a row like {@link #update}, or inserts it if it does not exist.
   *
   * @param connection the connection
   * @param row the value of the ID column
   * @param token the caller's token
   * @param values the new values by column name
   * @throws StaleTokenException if the row has a newer token; nothing is written
   * @throws SQLException if the database reports an error
   */
  public void put(
      Connection connection,
      Object row,
      FencingToken token,
      Map<String, ? extends @Nullable Object> values)
      throws SQLException {
    var write = new RowWrite(connection, this, row, token, values);
    if (!connection.getAutoCommit() && Dialect.of(connection) == Dialect.MYSQL) {
      write.lockOrInsert();
    }
    write(write, true);
  }

  static boolean write(RowWrite write, boolean insert) throws SQLException {
    for (int i = 0; i < MAX_ATTEMPTS; i++) {
      if (write.update()) {
        return true;
      }
      var newest = write.newestToken();
      if (newest.isPresent()) {
        if (newest.get().isAfter(write.token())) {
          throw new StaleTokenException(write.describe(), write.token(), newest.get());
        }
      } else if (!insert) {
        return false;
      } else if (write.insert()) {
        return true;
      }
    }
    // With that setting, an update that stores the same values seems to have missed its row.
    String hint = write.isMySql() ? ", or remove useAffectedRows=true if the JDBC URL has it" : "";
    throw new SQLTransactionRollbackException(
        write.describe()
            + " was changed concurrently on every attempt: retry the transaction"
            + hint,
        "40001");
  }

  /** Validates an identifier, because identifiers are inserted into SQL unescaped. */
  static String checkName(String name) {
    if (!NAME.matcher(name).matches()) {
      throw new InvalidArgumentException(
          "'"
              + name
              + "' is not a valid table or column name: quote special characters, as in \"a b\"");
    }
    return name;
  }
}
