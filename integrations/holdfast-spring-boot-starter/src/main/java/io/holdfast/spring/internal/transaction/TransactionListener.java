package io.holdfast.spring.internal.transaction;

import io.holdfast.spring.internal.hold.CurrentCall;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.transaction.ConfigurableTransactionManager;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.TransactionExecution;
import org.springframework.transaction.TransactionExecutionListener;

/**
 * Follows the transactions of one manager. Synchronizations cannot: their scope also begins and
 * ends without a transaction, and any other manager suspends it while the transaction stays usable.
 */
public final class TransactionListener implements TransactionExecutionListener {
  /** Gives every manager bean a listener. */
  public static final class Installer implements BeanPostProcessor {
    @Override
    public Object postProcessAfterInitialization(Object bean, String name) {
      if (bean instanceof PlatformTransactionManager
          && bean instanceof ConfigurableTransactionManager manager
          && manager.getTransactionExecutionListeners().stream()
              .noneMatch(TransactionListener.class::isInstance)) {
        manager.addListener(new TransactionListener());
      }
      return bean;
    }
  }

  @Override
  public void afterBegin(TransactionExecution execution, @Nullable Throwable failure) {
    if (failure == null && !execution.isNested()) {
      ThreadTransaction.begin(this, execution).guard.joinAll(CurrentCall.get());
    }
  }

  /** Runs after all synchronizations. */
  @Override
  public void beforeCommit(TransactionExecution execution) {
    ThreadTransaction.of(execution).ifPresent(transaction -> transaction.guard.awaitCommit());
  }

  @Override
  public void afterCommit(TransactionExecution execution, @Nullable Throwable failure) {
    ThreadTransaction.of(execution).ifPresent(transaction -> transaction.end(failure == null));
  }

  @Override
  public void afterRollback(TransactionExecution execution, @Nullable Throwable failure) {
    ThreadTransaction.of(execution).ifPresent(transaction -> transaction.end(false));
  }
}
