package io.holdfast.spring.internal.reactive;

import io.holdfast.spring.internal.hold.GuardedTransaction;
import io.holdfast.spring.internal.transaction.MySql;
import io.r2dbc.spi.ConnectionFactory;
import io.r2dbc.spi.IsolationLevel;
import java.util.List;
import org.springframework.r2dbc.connection.ConnectionHolder;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.reactive.TransactionContext;
import reactor.util.context.ContextView;

/** Recognizes the R2DBC transactions on MySQL and MariaDB that may have a snapshot. */
final class R2dbcSnapshots {
  private R2dbcSnapshots() {}

  /** Fails if one of the transactions would read rows from before a lock that is taken now. */
  static void requireNoSnapshot(
      String lock, List<GuardedTransaction> transactions, ContextView context) {
    Integer declared = context.get(TransactionContext.class).getCurrentTransactionIsolationLevel();
    ContextTransactions.resources(context)
        .forEach((database, resource) -> {
          // A holder is open once the application has asked for its connection.
          if (resource instanceof ConnectionHolder holder
              && holder.isOpen()
              && MySql.is(((ConnectionFactory) database).getMetadata().getName())
              && transactions.stream().anyMatch(each -> each.connections.contains(holder))
              && (declared == null
                  ? IsolationLevel.REPEATABLE_READ.equals(
                      holder.getConnection().getTransactionIsolationLevel())
                  : declared == TransactionDefinition.ISOLATION_REPEATABLE_READ)) {
            throw MySql.oldSnapshot(lock, "the transaction's isolation to READ_COMMITTED");
          }
        });
  }
}
