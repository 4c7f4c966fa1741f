package io.holdfast.spring.internal.transaction;

import io.holdfast.spring.internal.hold.Grant;
import io.holdfast.spring.internal.hold.GuardedTransaction;
import io.holdfast.spring.internal.hold.TakenFence;
import io.holdfast.spring.internal.transaction.SuspendedFence.Location;
import io.holdfast.spring.internal.transaction.SuspendedFence.LockSearch;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Optional;
import org.springframework.jdbc.datasource.ConnectionHolder;

/** Checks the fence of a suspended JDBC transaction for the transaction of {@code current}. */
record JdbcSuspendedFence(TakenFence fence, Connection current, Grant grant) implements Runnable {
  /** MySQL's error after {@code LOCK TABLES}, which has committed the transaction. */
  private static final int TABLE_NOT_LOCKED = 1100;

  private static final String BUSY = "it is still transferring rows";

  /** Returns whether a transaction relies on the fence, and so needs none of its own. */
  boolean tryRelyOn(GuardedTransaction transaction) throws SQLException {
    if (holder().getConnectionHandle() == null
        || !fence.transaction.connections.contains(holder())) {
      throw rule().unverifiable("JTA manages its connection");
    }
    if (!isInPlace()) {
      return false;
    }
    grant.check();
    transaction.checkBeforeCommit(this);
    return true;
  }

  private boolean isInPlace() throws SQLException {
    Connection suspended = holder().getConnection();
    Optional<Location> there;
    try {
      there = askSuspended();
    } catch (SQLException e) {
      return isInPlaceAfter(e);
    }
    if (there.isEmpty()) {
      // On PostgreSQL, the driver would send statements for this too.
      if (isPostgreSql(suspended) || askDriver(suspended).equals(askDriver(current))) {
        throw rule().unverifiable(BUSY);
      }
      return false;
    }
    return locate(current).equals(there.get()) && (isPostgreSql(current) || repeat(suspended));
  }

  /** Except on PostgreSQL, a deadlock or DDL releases a fence, and the connection goes on. */
  private boolean repeat(Connection suspended) throws SQLException {
    try {
      grant.rows.admit(suspended, grant.token, grant.fenceWait(), false);
      return true;
    } catch (SQLException e) {
      if (e.getErrorCode() == TABLE_NOT_LOCKED) {
        return false;
      }
      throw e;
    }
  }

  /** Returns empty if the connection is busy. */
  private Optional<Location> askSuspended() throws SQLException {
    Connection suspended = holder().getConnection();
    try {
      return BusyConnections.isBusy(suspended, holder().isOpen())
          ? Optional.empty()
          : Optional.of(locate(suspended));
    } catch (SQLException e) {
      // MySQL's driver has no code for this refusal.
      if (String.valueOf(e.getMessage()).startsWith("Streaming result set")) {
        return Optional.empty();
      }
      throw e;
    }
  }

  private static boolean isPostgreSql(Connection connection) throws SQLException {
    return connection.getMetaData().getDatabaseProductName().equals("PostgreSQL");
  }

  /** Checks before the commit. */
  @Override
  public void run() {
    try {
      if (askSuspended().isEmpty()) {
        throw rule().unverifiable(BUSY);
      }
    } catch (SQLException e) {
      rule().checkCommit(isInPlaceAfter(e));
    }
  }

  private boolean isInPlaceAfter(SQLException failure) {
    if (!SuspendedFence.mayStillLock(failure.getSQLState())) {
      rule().ended(failure);
      return false;
    }
    LockSearch search = search();
    var _ = hasRow(holder().getConnection(), search.label());
    return hasRow(current, search.query());
  }

  private SuspendedFence rule() {
    return new SuspendedFence(fence.transaction, grant);
  }

  private LockSearch search() {
    return fence.check(LockSearch.class, taken -> new LockSearch());
  }

  private ConnectionHolder holder() {
    return (ConnectionHolder) fence.connection;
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
          ? new Location(row.getString(1), row.getString(2) + server(connection))
          : askDriver(connection);
    }
  }

  private static Location askDriver(Connection connection) throws SQLException {
    // This comes first because it makes a lazy connection choose its database.
    String url = server(connection);
    return new Location(connection.getCatalog(), connection.getSchema() + url);
  }

  /** Leaves out the settings. On PostgreSQL, the query identifies the table by itself. */
  private static String server(Connection connection) throws SQLException {
    return isPostgreSql(connection)
        ? ""
        : String.valueOf(connection.getMetaData().getURL()).replaceFirst("\\?.*", "");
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
