package io.holdfast.spring.internal.transaction;

import io.holdfast.spring.internal.hold.CurrentCall;
import java.sql.SQLException;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.springframework.jdbc.datasource.ConnectionHolder;
import org.springframework.transaction.TransactionSystemException;

/**
 * The statements of a call from a callback after a commit or rollback. They still use the finished
 * transaction's connection, and would commit only when Spring resets it, after the last callback.
 */
public final class LateTransaction implements AutoCloseable {
  private final ThreadTransaction finished;
  private final ConnectionHolder connection;
  private final ThreadTransaction late;

  private LateTransaction(ThreadTransaction finished) {
    this.finished = finished;
    this.connection = JdbcConnections.of(finished.execution).get(0);
    // Earlier callbacks may have read old rows, and their writes do not depend on the lock.
    complete(true);
    finished.clean = false;
    this.late = new ThreadTransaction(null, null, List.of(connection));
    late.guard.joinAll(CurrentCall.get());
  }

  /** Returns null outside such callbacks, and in a nested call. */
  public static @Nullable LateTransaction begin() {
    return ThreadTransaction.all().stream()
        .filter(each -> each.clean && JdbcConnections.isPlainJdbc(each.execution) && each.isBound())
        .findFirst()
        .map(LateTransaction::new)
        .orElse(null);
  }

  /** Commits also after a failure, as the reset would, unless a lock is lost. */
  @Override
  public void close() {
    boolean committed = false;
    try {
      late.guard.awaitCommit();
      complete(true);
      committed = true;
    } catch (RuntimeException e) {
      complete(false);
      throw e;
    } finally {
      finished.clean = true;
      late.end(committed);
    }
  }

  private void complete(boolean commit) {
    try {
      if (commit) {
        connection.getConnection().commit();
      } else {
        connection.getConnection().rollback();
      }
    } catch (SQLException e) {
      throw new TransactionSystemException("cannot end the statements of a locked method", e);
    }
  }
}
