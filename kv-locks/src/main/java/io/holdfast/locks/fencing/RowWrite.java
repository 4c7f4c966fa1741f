package io.holdfast.locks.fencing;

import io.holdfast.kv.FencingToken;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Savepoint;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The SQL statements of one fenced write. Not thread-safe. */
final class RowWrite {
  private static final FencingToken NONE = new FencingToken(0, 0);

  /** The SQL state class of constraint violations. */
  private static final String CONSTRAINT = "23";

  private static final String UNIQUE = "23505";

  private final Connection connection;
  private final JdbcFence names;
  private final Object row;
  private final FencingToken token;
  private final List<String> columns = new ArrayList<>();

  /** The column values, token and row ID, in the order that both statements use. */
  private final List<@Nullable Object> parameters = new ArrayList<>();

  RowWrite(
      Connection connection,
      JdbcFence names,
      Object row,
      FencingToken token,
      Map<String, ? extends @Nullable Object> values) {
    this.connection = connection;
    this.names = names;
    this.row = row;
    this.token = token;
    values.forEach(
        (column, value) -> {
          columns.add(JdbcFence.checkName(column));
          parameters.add(value);
        });
    columns.add(names.fence);
    parameters.add(token.toString());
    parameters.add(row);
  }

  FencingToken token() {
    return token;
  }

  String describe() {
    return names.table + " " + row;
  }

  /** Updates the row if it exists and has no newer token. */
  boolean update() throws SQLException {
    String sql =
        "UPDATE %s SET %s = ? WHERE %s = ? AND (%s IS NULL OR %s <= ?)"
            .formatted(
                names.table, String.join(" = ?, ", columns), names.id, names.fence, names.fence);
    var all = new ArrayList<>(parameters);
    all.add(token.toString());
    return execute(sql, all) > 0;
  }

  /**
   * Inserts the row, or returns false if it was inserted concurrently. Uses a savepoint because a
   * conflict aborts the transaction on some databases.
   */
  boolean insert() throws SQLException {
    String sql =
        "INSERT INTO %s (%s, %s) VALUES (?%s)"
            .formatted(
                names.table, String.join(", ", columns), names.id, ", ?".repeat(columns.size()));
    try {
      return insert(sql);
    } catch (SQLException e) {
      if (!UNIQUE.equals(e.getSQLState())
          || Dialect.of(connection) != Dialect.POSTGRESQL
          || connection.getTransactionIsolation() < Connection.TRANSACTION_REPEATABLE_READ) {
        throw e;
      }
      // The snapshot hides a concurrent insert. With this clause PostgreSQL reports one as 40001,
      // and a conflict in any other column as before.
      insert(sql + " ON CONFLICT (" + names.id + ") DO NOTHING");
      return false;
    }
  }

  private boolean insert(String sql) throws SQLException {
    Savepoint before = connection.getAutoCommit() ? null : connection.setSavepoint();
    try {
      execute(sql, parameters);
      return true;
    } catch (SQLException e) {
      String state = e.getSQLState();
      if (state == null || !state.startsWith(CONSTRAINT)) {
        // Errors such as a deadlock roll back the transaction, including the savepoint.
        throw e;
      }
      if (before != null) {
        connection.rollback(before);
      }
      if (newestToken().isEmpty()) {
        throw e;
      }
      return false;
    }
  }

  /**
   * Returns the row's token, or empty if there is no row. A locking read is needed: a snapshot read
   * could miss the conflicting write, and on MySQL would pin the snapshot for later reads.
   */
  Optional<FencingToken> newestToken() throws SQLException {
    String sql = Dialect.of(connection).lockingSelect(names.fence, names.table, names.id);
    try (PreparedStatement select = prepare(sql, Collections.singletonList(row));
        ResultSet found = select.executeQuery()) {
      if (!found.next()) {
        return Optional.empty();
      }
      String seen = found.getString(1);
      return Optional.of(seen == null ? NONE : FencingToken.parse(seen.strip()));
    }
  }

  private int execute(String sql, List<@Nullable Object> all) throws SQLException {
    try (PreparedStatement statement = prepare(sql, all)) {
      return statement.executeUpdate();
    }
  }

  private PreparedStatement prepare(String sql, List<? extends @Nullable Object> all)
      throws SQLException {
    PreparedStatement statement = connection.prepareStatement(sql);
    for (int i = 0; i < all.size(); i++) {
      statement.setObject(i + 1, all.get(i));
    }
    return statement;
  }
}
