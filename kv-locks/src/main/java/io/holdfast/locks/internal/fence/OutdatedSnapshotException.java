package io.holdfast.locks.internal.fence;

import java.sql.SQLException;
import java.sql.SQLTransactionRollbackException;
import org.jspecify.annotations.Nullable;

/** Thrown when a transaction's snapshot is older than the previous holder's commit. */
public final class OutdatedSnapshotException extends SQLTransactionRollbackException {
  private static final long serialVersionUID = 1;

  public OutdatedSnapshotException(String resource, @Nullable SQLException cause) {
    super(FenceFailures.outdated(resource), "40001", cause);
  }
}
