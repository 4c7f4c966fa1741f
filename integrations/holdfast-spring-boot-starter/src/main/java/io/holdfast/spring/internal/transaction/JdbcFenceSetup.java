package io.holdfast.spring.internal.transaction;

import io.holdfast.locks.fencing.FenceTable;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Optional;
import javax.sql.DataSource;
import org.springframework.beans.factory.ListableBeanFactory;

/** Looks for the fence's table at start-up. */
public final class JdbcFenceSetup {
  /** Why the table cannot be read, and the statement that creates it. */
  public record MissingTable(String problem, String create) {}

  private JdbcFenceSetup() {}

  /** Returns empty if one of the application's databases has the table, or may have it. */
  public static Optional<MissingTable> check(ListableBeanFactory beans) {
    String problem = "there is no DataSource bean";
    String create = FenceTable.CREATE;
    for (DataSource source : beans.getBeansOfType(DataSource.class).values()) {
      try (Connection connection = source.getConnection();
          var statement = connection.createStatement()) {
        create = FenceTable.createStatement(connection);
        statement.execute("SELECT fence FROM holdfast_fence WHERE 1 = 0");
        if (MySql.is(connection.getMetaData().getDatabaseProductName())) {
          try (var collation = statement.executeQuery(MySql.SHOW_COLLATION)) {
            collation.next();
            MySql.checkCollation(collation.getString(1));
          }
        }
        return Optional.empty();
      } catch (SQLException e) {
        problem = String.valueOf(e.getMessage());
      } catch (RuntimeException needsRoutingKey) {
        return Optional.empty();
      }
    }
    return Optional.of(new MissingTable(problem, create));
  }
}
