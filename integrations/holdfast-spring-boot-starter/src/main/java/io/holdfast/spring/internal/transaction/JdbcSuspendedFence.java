package io.holdfast.spring.internal.transaction;

import io.holdfast.spring.internal.hold.Grant;
import io.holdfast.spring.internal.hold.GuardedTransaction;
import io.holdfast.spring.internal.hold.TakenFence;
import io.holdfast.spring.internal.transaction.SuspendedFence.Location;
import io.holdfast.spring.internal.transaction.SuspendedFence.LockSearch;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Optional;
import java.util.UUID;
import org.springframework.jdbc.datasource.ConnectionHolder;

/** Checks the fence of a suspended JDBC transaction for the transaction of {@code current}. */
record JdbcSuspendedFence(TakenFence fence, Connection current, Grant grant) implements Runnable {
  /** Returns whether the fence protects a transaction, whose commit then checks it again. */
  boolean tryRelyOn(GuardedTransaction transaction) throws SQLException {
    if (holder().getConnectionHandle() == null
        || !fence.transaction.connections.contains(holder())) {
      SuspendedFence.warnOfUnchecked(grant, "JTA manages its connection");
      return true;
    }
    if (!protects()) {
      return false;
    }
    grant.check();
    transaction.checkBeforeCommit(this);
    return true;
  }

  private boolean protects() throws SQLException {
    Connection suspended = holder().getConnection();
    Location there;
    try {
      there = locate(suspended);
    } catch (SQLException e) {
      if (!isStreaming(e)) {
        return isLockedDespite(e);
      }
      SuspendedFence.warnOfUnchecked(grant, "it is still reading a result");
      return SuspendedFence.mayShareTable(askDriver(suspended), askDriver(current), grant);
    }
    Location here = locate(current);
    if (SuspendedFence.needsRepeat(current.getMetaData().getDatabaseProductName(), there, here)) {
      grant.rows.admit(suspended, grant.token, grant.fenceWait(), false);
    }
    return SuspendedFence.mayShareTable(there, here, grant);
  }

  /**
   * Checks before the commit. A fence that was taken only now could miss an older holder's write.
   */
  @Override
  public void run() {
    try {
      var unused = locate(holder().getConnection());
    } catch (SQLException e) {
      if (!isStreaming(e) && !isLockedDespite(e)) {
        throw SuspendedFence.lost(grant);
      }
    }
  }

  private boolean isLockedDespite(SQLException failure) {
    if (!SuspendedFence.AFTER_ERROR.equals(failure.getSQLState())) {
      fence.transaction.endedByDatabase(SuspendedFence.ended(grant, failure));
      return false;
    }
    LockSearch search = fence.check(LockSearch.class, taken -> new LockSearch(UUID.randomUUID()));
    var unused = hasRow(holder().getConnection(), search.label());
    return hasRow(current, search.query());
  }

  private ConnectionHolder holder() {
    return (ConnectionHolder) fence.connection;
  }

  /** MySQL's driver sends no statement while it streams a result. */
  private static boolean isStreaming(SQLException e) {
    return String.valueOf(e.getMessage()).startsWith("Streaming result set");
  }

  /** Always sends a statement, which fails if the database has ended the session. */
  private static Location locate(Connection connection) throws SQLException {
    var database = connection.getMetaData();
    Optional<String> query = Location.query(database.getDatabaseProductName());
    String any =
        database.getDatabaseProductName().equals("Oracle")
            ? "SELECT 1 FROM DUAL"
            : "SELECT 1 FROM holdfast_fence WHERE 1 = 0";
    try (var statement = connection.createStatement();
        var row = statement.executeQuery(query.orElse(any))) {
      return query.isPresent() && row.next()
          ? new Location(row.getString(1), row.getString(2) + database.getURL())
          : askDriver(connection);
    }
  }

  private static Location askDriver(Connection connection) throws SQLException {
    // This comes first because it makes a lazy connection choose its database.
    String url = connection.getMetaData().getURL();
    return new Location(connection.getCatalog(), connection.getSchema() + url);
  }

  private static boolean hasRow(Connection connection, String query) {
    try (var statement = connection.createStatement();
        var rows = statement.executeQuery(query)) {
      return rows.next();
    } catch (SQLException e) {
      return false;
    }
  }
}
