package io.holdfast.spring.internal.transaction;

import io.holdfast.spring.internal.hold.CurrentCall;
import java.util.ArrayList;
import java.util.Objects;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.support.AopUtils;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.core.PriorityOrdered;
import org.springframework.transaction.ConfigurableTransactionManager;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.TransactionExecution;
import org.springframework.transaction.TransactionExecutionListener;
import org.springframework.transaction.support.ResourceTransactionManager;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/**
 * Follows the transactions of one manager. Synchronizations cannot: their scope also begins and
 * ends without a transaction, and any other manager suspends it while the transaction stays usable.
 */
public final class TransactionListener implements TransactionExecutionListener {
  private static final Pattern MESSAGES =
      Pattern.compile("org\\.springframework\\.(jms|kafka|amqp|pulsar)\\..*TransactionManager");

  /** The managers without a database. Any unknown one may have a database. */
  private static final Pattern NO_DATABASE =
      Pattern.compile(
          "org\\.springframework\\.(jms|kafka|amqp|pulsar|batch|integration)\\..*TransactionManager");

  final boolean hasDatabase;
  final boolean sendsMessages;
  private final Object manager;

  private TransactionListener(Object manager) {
    this.manager = manager;
    this.hasDatabase = !isA(NO_DATABASE, manager);
    this.sendsMessages = isA(MESSAGES, manager);
  }

  private static boolean isA(Pattern types, Object manager) {
    return Stream.<Class<?>>iterate(
            AopUtils.getTargetClass(manager), Objects::nonNull, Class::getSuperclass)
        .anyMatch(type -> types.matcher(type.getName()).matches());
  }

  /** Returns what the manager has bound to this thread, such as JPA's entity manager. */
  @Nullable Object resource() {
    return manager instanceof ResourceTransactionManager owner
        ? TransactionSynchronizationManager.getResource(owner.getResourceFactory())
        : null;
  }

  /** Gives every manager bean a listener. Unordered, so that it sees a substituted manager. */
  public static class Installer implements BeanPostProcessor {
    @Override
    public Object postProcessAfterInitialization(Object bean, String name) {
      if (bean instanceof PlatformTransactionManager
          && bean instanceof ConfigurableTransactionManager manager
          && manager.getTransactionExecutionListeners().stream()
              .noneMatch(TransactionListener.class::isInstance)) {
        var listener = new TransactionListener(manager);
        try {
          manager.addListener(listener);
        } catch (UnsupportedOperationException immutable) {
          manager.setTransactionExecutionListeners(
              new ArrayList<>(manager.getTransactionExecutionListeners()));
          manager.addListener(listener);
        }
      }
      return bean;
    }
  }

  /** Reaches the managers that a post-processor needs, or hides in a wrapper. */
  public static final class EarlyInstaller extends Installer implements PriorityOrdered {
    @Override
    public int getOrder() {
      return LOWEST_PRECEDENCE;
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
