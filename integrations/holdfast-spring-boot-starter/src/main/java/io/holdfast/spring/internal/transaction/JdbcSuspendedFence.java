package io.holdfast.spring.internal.transaction;

import io.holdfast.spring.internal.hold.Grant;
import io.holdfast.spring.internal.hold.GuardedTransaction;
import io.holdfast.spring.internal.hold.TakenFence;
import io.holdfast.spring.internal.transaction.SuspendedFence.Location;
import io.holdfast.spring.internal.transaction.SuspendedFence.LockSearch;
import io.holdfast.spring.internal.transaction.SuspendedFence.Protection;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Optional;
import org.springframework.jdbc.datasource.ConnectionHolder;

/** Checks the fence of a suspended JDBC transaction for the transaction of {@code current}. */
record JdbcSuspendedFence(TakenFence fence, Connection current, Grant grant) implements Runnable {
  /** MySQL's error after {@code LOCK TABLES}, which has committed the transaction. */
  private static final int TABLE_NOT_LOCKED = 1100;

  /** Returns whether a transaction relies on the fence, and so needs none of its own. */
  boolean tryRelyOn(GuardedTransaction transaction) throws SQLException {
    if (holder().getConnectionHandle() == null
        || !fence.transaction.connections.contains(holder())) {
      return rule().unchecked("JTA manages its connection").isReliedOn();
    }
    Protection protection = check();
    if (!protection.isReliedOn()) {
      return false;
    }
    grant.check();
    if (rule().needsCommitCheck(protection)) {
      transaction.checkBeforeCommit(this);
    }
    return true;
  }

  private Protection check() throws SQLException {
    Connection suspended = holder().getConnection();
    Optional<Location> there;
    try {
      there = askSuspended();
    } catch (SQLException e) {
      return checkAfter(e);
    }
    rule().forgetSearch();
    if (there.isEmpty()) {
      Protection assumed = rule().unchecked("it may still be transferring rows");
      // On PostgreSQL, the driver would send statements for this too.
      boolean mayShareTable =
          isPostgreSql(suspended)
              || rule().compare(askDriver(suspended), askDriver(current)).isReliedOn();
      return mayShareTable ? assumed : Protection.NONE;
    }
    Location here = locate(current);
    return (here.equals(there.get()) && !isPostgreSql(current))
        ? repeat(suspended)
        : rule().compare(there.get(), here);
  }

  /** Except on PostgreSQL, a deadlock or DDL releases a fence, and the connection goes on. */
  private Protection repeat(Connection suspended) throws SQLException {
    try {
      grant.rows.admit(suspended, grant.token, grant.fenceWait(), false);
      return Protection.VERIFIED;
    } catch (SQLException e) {
      if (e.getErrorCode() == TABLE_NOT_LOCKED) {
        return Protection.NONE;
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
      var unused = askSuspended();
    } catch (SQLException e) {
      rule().checkCommit(checkAfter(e));
    }
  }

  private Protection checkAfter(SQLException failure) {
    if (!SuspendedFence.mayStillLock(failure.getSQLState())) {
      return rule().ended(failure);
    }
    LockSearch search = search();
    var unused = firstValue(holder().getConnection(), search.label());
    return firstValue(current, search.query()).map(rule()::lockFound).orElse(Protection.NONE);
  }

  private SuspendedFence rule() {
    return new SuspendedFence(fence.transaction, search(), grant);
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
          ? new Location(row.getString(1), row.getString(2) + database.getURL())
          : askDriver(connection);
    }
  }

  private static Location askDriver(Connection connection) throws SQLException {
    // This comes first because it makes a lazy connection choose its database.
    String url = connection.getMetaData().getURL();
    return new Location(connection.getCatalog(), connection.getSchema() + url);
  }

  private static Optional<Boolean> firstValue(Connection connection, String query) {
    try (var statement = connection.createStatement();
        var rows = statement.executeQuery(query)) {
      return rows.next() ? Optional.of(rows.getBoolean(1)) : Optional.empty();
    } catch (SQLException e) {
      return Optional.empty();
    }
  }
}
