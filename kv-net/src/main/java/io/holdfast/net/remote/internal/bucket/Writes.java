package io.holdfast.net.remote.internal.bucket;

import io.holdfast.kv.Condition;
import io.holdfast.kv.Operation;
import io.holdfast.kv.Transaction;
import io.holdfast.kv.internal.LeaseKeeper;
import java.util.List;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/** The write operations, implemented once per server type. Thread-safe. */
public interface Writes {
  /**
   * Writes one operation and returns its revision.
   *
   * @param expectation a {@link Condition.KeyAbsent} or {@link Condition.KeyAt} for the operation's
   *     key, or null
   */
  CompletionStage<Long> write(String bucket, Operation operation, @Nullable Condition expectation);

  /** Commits a transaction. */
  CompletionStage<Transaction.Result> commit(String bucket, Transaction transaction);

  /** See {@link LeaseKeeper#keepAlive}. */
  CompletionStage<LeaseKeeper.Result> keepAlive(
      String bucket, List<LeaseKeeper.Renewal> renewals, boolean urgent);

  /** See {@link LeaseKeeper#mayFailOver}. */
  boolean mayFailOver();
}
