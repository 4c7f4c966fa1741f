package io.holdfast.spring.internal.reactive;

import io.holdfast.locks.fencing.FenceTable;
import io.holdfast.spring.internal.store.SetupException;
import io.holdfast.spring.internal.transaction.JdbcFenceSetup.MissingTable;
import io.holdfast.spring.internal.transaction.MySql;
import io.r2dbc.spi.ConnectionFactory;
import java.time.Duration;
import java.util.Optional;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.r2dbc.connection.lookup.AbstractRoutingConnectionFactory;
import org.springframework.r2dbc.core.DatabaseClient;

/** Looks for the fence's table at start-up. */
public final class R2dbcFenceSetup {
  private static final Duration TIMEOUT = Duration.ofSeconds(30);

  private R2dbcFenceSetup() {}

  /** Returns empty if one of the application's databases has the table, or may have it. */
  public static Optional<MissingTable> check(ListableBeanFactory beans) {
    MissingTable missing = null;
    for (ConnectionFactory database : beans.getBeansOfType(ConnectionFactory.class).values()) {
      if (database instanceof AbstractRoutingConnectionFactory) {
        return Optional.empty();
      }
      String product = database.getMetadata().getName();
      if (!R2dbcTransactionFence.supports(product)) {
        continue;
      }
      try {
        var client = DatabaseClient.create(database);
        client.sql("SELECT fence FROM holdfast_fence WHERE 1 = 0").then().block(TIMEOUT);
        if (MySql.is(product)) {
          client
              .sql(MySql.SHOW_COLLATION)
              .map(row -> String.valueOf(row.get(0, String.class)))
              .one()
              .blockOptional(TIMEOUT)
              .ifPresent(MySql::checkCollation);
        }
        return Optional.empty();
      } catch (RuntimeException e) {
        missing =
            new MissingTable(
                String.valueOf(e.getMessage()),
                MySql.is(product) ? FenceTable.CREATE_MYSQL : FenceTable.CREATE);
      }
    }
    if (missing == null) {
      throw new SetupException(
          "A fenced Mono needs an R2DBC ConnectionFactory for PostgreSQL, MySQL, MariaDB or H2.",
          "Configure one. With JDBC, fence a blocking method and call that from the Mono.");
    }
    return Optional.of(missing);
  }
}
