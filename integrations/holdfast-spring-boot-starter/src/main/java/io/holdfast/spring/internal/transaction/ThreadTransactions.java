package io.holdfast.spring.internal.transaction;

import io.holdfast.spring.internal.hold.Grant;
import io.holdfast.spring.internal.hold.GuardedTransaction;
import io.holdfast.spring.internal.hold.OpenTransactions;
import org.jspecify.annotations.Nullable;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/** Guards the transactions that Spring binds to a thread. */
public final class ThreadTransactions {
  private static final ThreadLocal<@Nullable OpenTransactions> OPEN = new ThreadLocal<>();

  private ThreadTransactions() {}

  public static boolean isActive() {
    return TransactionSynchronizationManager.isSynchronizationActive()
        && TransactionSynchronizationManager.isActualTransactionActive();
  }

  /** Returns this thread's guarded transactions, or null. */
  public static @Nullable OpenTransactions open() {
    return OPEN.get();
  }

  /** Starts guarding this thread's transaction if necessary. Returns null if there is none. */
  public static @Nullable GuardedTransaction guard() {
    GuardedTransaction existing = guarded();
    if (existing != null || !isActive()) {
      return existing;
    }
    OpenTransactions open = OPEN.get();
    if (open == null) {
      open = new OpenTransactions();
      OPEN.set(open);
    }
    var guard = new Guard(open, open.begin());
    TransactionSynchronizationManager.registerSynchronization(guard);
    return guard.transaction;
  }

  /** Returns this thread's transaction if it is guarded. */
  static @Nullable GuardedTransaction guarded() {
    if (OPEN.get() != null && isActive()) {
      for (var synchronization : TransactionSynchronizationManager.getSynchronizations()) {
        if (synchronization instanceof Guard guard) {
          return guard.transaction;
        }
      }
    }
    return null;
  }

  private record Guard(OpenTransactions open, GuardedTransaction transaction)
      implements TransactionSynchronization {
    /** {@link CommitCheck} checks again later, but reaches only managers that are beans. */
    @Override
    public void beforeCommit(boolean readOnly) {
      transaction.whenCertain().join();
      transaction.beginCommit();
    }

    @Override
    public void afterCommit() {
      if (!TransactionSynchronizationManager.isCurrentTransactionReadOnly()) {
        transaction.committedWrites();
      }
    }

    @Override
    public void savepointRollback(Object savepoint) {
      transaction.forgetFences();
    }

    @Override
    public void afterCompletion(int status) {
      var grants = transaction.end();
      if (OPEN.get() == open && open.list().isEmpty()) {
        OPEN.remove();
      }
      grants.forEach(Grant::exit);
    }
  }
}
