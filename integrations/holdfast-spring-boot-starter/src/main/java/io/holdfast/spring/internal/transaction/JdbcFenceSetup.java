package io.holdfast.spring.internal.transaction;

import io.holdfast.locks.fencing.FenceTable;
import io.holdfast.spring.internal.store.SetupException;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.Optional;
import javax.sql.DataSource;
import org.springframework.beans.factory.ListableBeanFactory;

/** Looks for the fence's table at start-up. */
public final class JdbcFenceSetup {
  private JdbcFenceSetup() {}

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
      } catch (RuntimeException needsRoutingKey) {
        return;
      }
    }
    throw SetupException.noFenceTable(problem, create);
  }

  private static Optional<String> firstValue(Statement statement, String query) {
    try (var rows = statement.executeQuery(query)) {
      return rows.next() ? Optional.ofNullable(rows.getString(1)) : Optional.empty();
    } catch (SQLException notPermitted) {
      return Optional.empty();
    }
  }
}
