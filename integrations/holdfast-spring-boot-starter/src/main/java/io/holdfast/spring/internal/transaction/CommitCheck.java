package io.holdfast.spring.internal.transaction;

import io.holdfast.spring.internal.hold.Call;
import io.holdfast.spring.internal.hold.CurrentCall;
import io.holdfast.spring.internal.hold.GuardedTransaction;
import io.holdfast.spring.internal.hold.Libraries;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.transaction.ConfigurableTransactionManager;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.TransactionExecution;
import org.springframework.transaction.TransactionExecutionListener;
import org.springframework.transaction.TransactionStatus;

/** Guards every transaction that begins under a grant, and checks it just before its commit. */
public final class CommitCheck implements BeanPostProcessor, TransactionExecutionListener {
  @Override
  public Object postProcessAfterInitialization(Object bean, String name) {
    if (bean instanceof PlatformTransactionManager
        && bean instanceof ConfigurableTransactionManager manager
        && !manager.getTransactionExecutionListeners().contains(this)) {
      manager.addListener(this);
    }
    return bean;
  }

  @Override
  public void afterBegin(TransactionExecution execution, @Nullable Throwable failure) {
    Call call = CurrentCall.get();
    GuardedTransaction transaction =
        failure == null && call != null ? ThreadTransactions.guard() : null;
    if (transaction != null) {
      transaction.joinAll(call);
    }
  }

  /** Runs after all synchronizations. JPA would send its writes, which can wait, even later. */
  @Override
  public void beforeCommit(TransactionExecution execution) {
    GuardedTransaction transaction = ThreadTransactions.guarded();
    if (transaction == null || !execution.isNewTransaction()) {
      return;
    }
    if (!execution.isReadOnly()
        && execution instanceof TransactionStatus status
        && !(Libraries.HIBERNATE && LoadedEntities.isFlushedManually())) {
      status.flush();
    }
    transaction.check();
  }
}
