package io.holdfast.spring.internal.reactive;

import io.holdfast.locks.fencing.FenceTable;
import io.holdfast.spring.internal.store.SetupException;
import io.holdfast.spring.internal.transaction.MySql;
import io.r2dbc.spi.ConnectionFactory;
import java.time.Duration;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.r2dbc.connection.lookup.AbstractRoutingConnectionFactory;
import org.springframework.r2dbc.core.DatabaseClient;
import reactor.core.publisher.Mono;

/** Looks for the fence's table at start-up. */
public final class R2dbcFenceSetup {
  private static final Duration TIMEOUT = Duration.ofSeconds(30);

  private R2dbcFenceSetup() {}

  /** Fails unless one of the application's databases has the table, or may have it. */
  public static void check(ListableBeanFactory beans) {
    var missing =
        new SetupException(
            "A fenced Mono needs an R2DBC ConnectionFactory for PostgreSQL, MySQL, MariaDB or H2.",
            "Configure one. With JDBC, fence a blocking method and call that from the Mono.");
    for (ConnectionFactory database : beans.getBeansOfType(ConnectionFactory.class).values()) {
      if (database instanceof AbstractRoutingConnectionFactory) {
        return;
      }
      String product = database.getMetadata().getName();
      if (!R2dbcTransactionFence.supports(product)) {
        continue;
      }
      var client = DatabaseClient.create(database);
      try {
        client.inConnection(connection -> Mono.empty()).block(TIMEOUT);
      } catch (RuntimeException e) {
        SetupException.warnOfUncheckedFenceTable(e.getMessage());
        return;
      }
      try {
        client.sql("SELECT fence FROM holdfast_fence WHERE 1 = 0").then().block(TIMEOUT);
        if (MySql.is(product)) {
          R2dbcTransactionFence.requireTransactions(client).block(TIMEOUT);
          R2dbcTransactionFence.text(client, MySql.SHOW_COLLATION)
              .blockOptional(TIMEOUT)
              .ifPresent(MySql::checkCollation);
          MySql.checkLocking(query ->
              R2dbcTransactionFence.text(client, query)
                  .timeout(TIMEOUT)
                  .onErrorComplete()
                  .blockOptional());
        }
        return;
      } catch (SetupException e) {
        throw e;
      } catch (RuntimeException e) {
        String create = MySql.is(product) ? FenceTable.CREATE_MYSQL : FenceTable.CREATE;
        missing = SetupException.noFenceTable(e.getMessage(), create);
      }
    }
    throw missing;
  }
}
