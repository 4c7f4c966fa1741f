package io.holdfast.spring;

import io.holdfast.election.Leadership;
import io.holdfast.locks.Hold;
import io.holdfast.spring.internal.hold.Call;
import io.holdfast.spring.internal.hold.CurrentCall;
import io.holdfast.spring.internal.hold.Grant;
import io.holdfast.spring.internal.hold.Libraries;
import io.holdfast.spring.internal.transaction.JdbcTransactionFence;

/**
 * Fences this thread's JDBC or JPA transaction, as {@link DistributedLock#fenced} does. Call it
 * before the transaction reads the data to be changed. {@link ReactiveLocks} has the same for
 * R2DBC. A lazy connection is fenced at its first use.
 *
 * <p>The transaction then commits only while the lock is held, and otherwise fails with {@link
 * io.holdfast.locks.LockLostException}. The methods throw {@link
 * io.holdfast.locks.fencing.StaleTokenException} if a later holder has passed the fence, and {@link
 * IllegalStateException} without a transaction, or if the thread uses several data sources.
 */
public final class CurrentTransaction {
  private CurrentTransaction() {}

  /**
   * Fences the transaction for the innermost annotated method, job or partition task on this
   * thread. Does nothing within {@link CurrentToken#with}.
   */
  public static void fence() {
    Call call = CurrentCall.require();
    if (call.hasGrant()) {
      admit(call.grant());
    }
  }

  /**
   * Fences the transaction for a lock. The lock is kept until the transaction ends, unless another
   * thread releases it by hand.
   *
   * @param hold a mutex or a write lock, from any thread
   */
  public static void fence(Hold hold) {
    admit(Grant.of(hold));
  }

  /**
   * Fences the transaction for a term of leadership.
   *
   * @param term the term
   */
  public static void fence(Leadership term) {
    admit(Grant.of(term));
  }

  private static void admit(Grant grant) {
    if (!Libraries.JDBC) {
      throw new IllegalStateException(
          "cannot fence '"
              + grant.name()
              + "' without Spring's JDBC support; for R2DBC use ReactiveLocks.fence");
    }
    JdbcTransactionFence.admit(grant, null);
  }
}
