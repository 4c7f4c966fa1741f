package io.holdfast.locks.internal.rows;

import io.holdfast.kv.FencingToken;
import io.holdfast.locks.internal.fence.FenceFailures;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;

/**
 * Stores a token without first reading the rows, in the usual case that they have no newer token
 * and none of another bucket. A row for which that is not so stays unchanged.
 */
record SameBucketUpdate(
    Connection connection, String product, FenceRows rows, FencingToken token, Duration maxWait) {
  private static final String INSERT = "INSERT INTO holdfast_fence (resource, fence) VALUES (?, ?)";

  boolean isMySql() {
    return product.equals("MySQL") || product.equals("MariaDB");
  }

  /** Returns whether the named row now has the token. Not for MySQL. */
  boolean ofNamedRow() throws SQLException {
    if (product.equals("PostgreSQL")) {
      // Looking for a missing row would take a predicate lock, which other new rows share.
      String upsert =
          INSERT
              + " ON CONFLICT (resource) DO UPDATE SET fence = EXCLUDED.fence"
              + " WHERE holdfast_fence.fence BETWEEN ? AND EXCLUDED.fence";
      return execute(upsert, rows.name(), token, oldest()) == 1;
    }
    return update(rows.name());
  }

  private boolean update(String row) throws SQLException {
    String update =
        "UPDATE holdfast_fence SET fence = ? WHERE %s = ? AND fence BETWEEN ? AND ?"
            .formatted(product.equals("Oracle") ? "\"RESOURCE\"" : "resource");
    return execute(update, token, row, oldest(), token) == 1;
  }

  /** Returns whether both rows now have the token. MySQL would lock the gap of a missing row. */
  boolean ofBothRows() throws SQLException {
    String lock = INSERT + ", (?, ?) ON DUPLICATE KEY UPDATE resource = resource";
    execute(lock, rows.name(), FenceRows.NONE, rows.own(), FenceRows.NONE);
    // For one statement with both names, the optimizer may scan, and so lock, a small table.
    return update(rows.name()) && update(rows.own());
  }

  private FencingToken oldest() {
    return new FencingToken(token.incarnation(), 0);
  }

  private int execute(String sql, Object... parameters) throws SQLException {
    try (var statement = connection.prepareStatement(sql)) {
      // H2 would apply a statement's timeout to the whole session.
      if (!product.equals("H2")) {
        statement.setQueryTimeout(Math.toIntExact(maxWait.minusNanos(1).toSeconds() + 1));
      }
      for (int i = 0; i < parameters.length; i++) {
        statement.setString(i + 1, parameters[i].toString());
      }
      return statement.executeUpdate();
    } catch (SQLException e) {
      throw FenceFailures.explain(e, rows.name(), isMySql());
    }
  }
}
