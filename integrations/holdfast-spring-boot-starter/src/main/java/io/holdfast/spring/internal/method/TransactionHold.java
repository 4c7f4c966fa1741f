package io.holdfast.spring.internal.method;

import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/** Keeps a lock until the caller's transaction ends, so that the next holder sees its writes. */
record TransactionHold(ReentrantHolds.SharedHold hold) implements TransactionSynchronization {
  static boolean isActive() {
    return TransactionSynchronizationManager.isSynchronizationActive()
        && TransactionSynchronizationManager.isActualTransactionActive();
  }

  static void joinIfActive(ReentrantHolds.SharedHold hold) {
    if (isActive()) {
      var synchronization = new TransactionHold(hold);
      if (!TransactionSynchronizationManager.getSynchronizations().contains(synchronization)) {
        TransactionSynchronizationManager.registerSynchronization(synchronization);
        hold.enter();
      }
    }
  }

  @Override
  public void beforeCommit(boolean readOnly) {
    hold.check();
  }

  @Override
  public void afterCompletion(int status) {
    hold.exit();
  }
}
