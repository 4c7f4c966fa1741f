package io.holdfast.spring.internal.transaction;

import io.holdfast.locks.fencing.FenceTable;
import io.holdfast.spring.internal.store.SetupException;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import javax.sql.DataSource;
import org.springframework.beans.factory.ListableBeanFactory;

/** Checks the fence's table. */
public final class JdbcFenceSetup {
  /**
   * The URLs and catalogs whose table has transactions. There is one for each tenant's database.
   */
  private static final Set<String> CHECKED = ConcurrentHashMap.newKeySet();

  private JdbcFenceSetup() {}

  /**
   * Returns the full name of the connection's table, which stays valid after {@code USE}. Checks
   * its engine once, because the start-up does not reach every database.
   */
  static String checkedMySqlTable(Connection connection) throws SQLException {
    String catalog = connection.getCatalog();
    String database = connection.getMetaData().getURL() + ' ' + catalog;
    if (!CHECKED.contains(database)) {
      requireTransactions(connection);
      CHECKED.add(database);
    }
    // MariaDB's driver reports this catalog if it is set to call databases schemas.
    return catalog == null || catalog.isEmpty() || catalog.equals("def")
        ? "holdfast_fence"
        : '`' + catalog.replace("`", "``") + "`.holdfast_fence";
  }

  /** Fails unless one of the application's databases has the table, or may have it. */
  public static void check(ListableBeanFactory beans) {
    String problem = "there is no DataSource bean";
    String create = FenceTable.CREATE;
    for (DataSource source : beans.getBeansOfType(DataSource.class).values()) {
      boolean connected = false;
      try (Connection connection = source.getConnection();
          var statement = connection.createStatement()) {
        connected = true;
        create = FenceTable.createStatement(connection);
        statement.execute("SELECT fence FROM holdfast_fence WHERE 1 = 0");
        if (MySql.is(connection.getMetaData().getDatabaseProductName())) {
          requireTransactions(connection);
          try (var collation = statement.executeQuery(MySql.SHOW_COLLATION)) {
            collation.next();
            MySql.checkCollation(collation.getString(1));
          }
          MySql.checkLocking(query -> firstValue(statement, query));
        }
        return;
      } catch (SQLException e) {
        problem = String.valueOf(e.getMessage());
        if (!connected) {
          SetupException.warnOfUncheckedFenceTable(problem);
          return;
        }
      } catch (SetupException e) {
        throw e;
      } catch (RuntimeException needsRoutingKey) {
        return;
      }
    }
    throw SetupException.noFenceTable(problem, create);
  }

  private static void requireTransactions(Connection connection) throws SQLException {
    try (var statement = connection.createStatement();
        var table = statement.executeQuery(MySql.SHOW_TABLE)) {
      table.next();
      MySql.requireTransactions(table.getString(2));
    }
  }

  private static Optional<String> firstValue(Statement statement, String query) {
    try (var rows = statement.executeQuery(query)) {
      return rows.next() ? Optional.ofNullable(rows.getString(1)) : Optional.empty();
    } catch (SQLException notPermitted) {
      return Optional.empty();
    }
  }
}
