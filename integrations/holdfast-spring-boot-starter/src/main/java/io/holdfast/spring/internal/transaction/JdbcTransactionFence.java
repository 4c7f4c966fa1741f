package io.holdfast.spring.internal.transaction;

import io.holdfast.locks.internal.fence.FenceFailures;
import io.holdfast.locks.internal.fence.OutdatedSnapshotException;
import io.holdfast.spring.internal.hold.Call;
import io.holdfast.spring.internal.hold.Grant;
import io.holdfast.spring.internal.hold.GuardedTransaction;
import io.holdfast.spring.internal.hold.TakenFence;
import java.sql.SQLException;
import java.sql.SQLTimeoutException;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.springframework.dao.CannotAcquireLockException;
import org.springframework.dao.ConcurrencyFailureException;
import org.springframework.jdbc.BadSqlGrammarException;
import org.springframework.jdbc.UncategorizedSQLException;
import org.springframework.jdbc.datasource.ConnectionHolder;
import org.springframework.jdbc.support.SQLExceptionSubclassTranslator;

/** Checks tokens in the JDBC connection of a Spring transaction, which JPA also exposes. */
public final class JdbcTransactionFence {
  private JdbcTransactionFence() {}

  /** Fences the transaction of an annotated call, or else this thread's only JDBC transaction. */
  public static void admit(Grant grant, @Nullable Call call) {
    Map<ConnectionHolder, Object> databases = JdbcConnections.bound();
    List<ConnectionHolder> declared =
        JdbcConnections.of(call == null ? null : JdbcConnections.declared());
    if (!declared.isEmpty()) {
      databases.keySet().retainAll(declared);
    }
    if (databases.size() > 1) {
      throw new IllegalStateException(
          "cannot fence '%s': this thread uses several data sources; set fenced = true on a @Transactional method, or call FenceTable.admit"
              .formatted(grant.name()));
    }
    for (ConnectionHolder connection : databases.keySet()) {
      // JTA binds its connection only after the transaction has begun.
      boolean unknown = JdbcConnections.unknown().contains(connection);
      for (GuardedTransaction transaction : ThreadTransaction.joinable()) {
        if (unknown || transaction.connections.contains(connection)) {
          Object database = databases.getOrDefault(connection, connection);
          fence(transaction, database, connection, grant, call);
          return;
        }
      }
    }
    throw new IllegalStateException(
        "cannot fence '%s': this needs an open JDBC or JPA transaction; add @Transactional, with REQUIRES_NEW in a transactional event listener"
            .formatted(grant.name()));
  }

  private static void fence(
      GuardedTransaction transaction,
      Object database,
      ConnectionHolder holder,
      Grant grant,
      @Nullable Call call) {
    try {
      for (TakenFence taken : transaction.prepareFence(database, grant)) {
        if (new JdbcSuspendedFence(taken, holder.getConnection(), grant).tryRelyOn(transaction)) {
          return;
        }
      }
      boolean mayHaveRead = call == null || !call.runsIn(transaction);
      grant.rows.admit(holder.getConnection(), grant.token, grant.fenceWait(), mayHaveRead);
      transaction.fenced(database, holder, grant);
    } catch (SQLTimeoutException e) {
      throw new CannotAcquireLockException(String.valueOf(e.getMessage()), e);
    } catch (OutdatedSnapshotException e) {
      throw new ConcurrencyFailureException(FenceFailures.outdated(grant.name()), e);
    } catch (SQLException e) {
      if (FenceFailures.isMissingTable(e.getSQLState())) {
        throw new MissingTableException(grant.name(), e);
      }
      String task = "fencing '" + grant.name() + "'";
      RuntimeException translated = new SQLExceptionSubclassTranslator().translate(task, null, e);
      throw translated == null ? new UncategorizedSQLException(task, null, e) : translated;
    }
  }

  /** Keeps the type that Spring gives this failure, whose constructor takes no message. */
  private static final class MissingTableException extends BadSqlGrammarException {
    private static final long serialVersionUID = 1;

    private final String resource;

    MissingTableException(String resource, SQLException cause) {
      super("fencing", "", cause);
      this.resource = resource;
    }

    @Override
    public String getMessage() {
      return FenceFailures.missingTable(resource);
    }
  }
}
