package io.holdfast.spring.internal.reactive;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.reactive.AbstractReactiveTransactionManager;
import org.springframework.transaction.reactive.GenericReactiveTransaction;
import org.springframework.transaction.reactive.TransactionSynchronizationManager;
import org.springframework.transaction.reactive.TransactionalOperator;
import org.springframework.transaction.support.DefaultTransactionDefinition;
import reactor.core.Disposable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** Runs Spring's real operators over a transaction manager that only records its steps. */
final class TransactionFixture {
  private final List<String> steps = new CopyOnWriteArrayList<>();
  private final Manager manager = new Manager();

  /** Starts a guarded transaction. It emits first, so that a cancellation stops it at once. */
  Disposable startOuter(Mono<Void> work) {
    return operator("outer")
        .transactional(
            Flux.deferContextual(context -> {
              ContextTransactions.guard(context);
              return Flux.just("first").concatWith(work.cast(String.class));
            }))
        .subscribe(value -> {}, failure -> steps.add(failure.toString()));
  }

  /** Returns the work in a transaction that suspends the outer one. */
  Mono<Void> inner(Mono<Void> work) {
    return operator("inner").transactional(work);
  }

  String steps() {
    return String.join(", ", steps);
  }

  private TransactionalOperator operator(String name) {
    var definition =
        new DefaultTransactionDefinition(TransactionDefinition.PROPAGATION_REQUIRES_NEW);
    definition.setName(name);
    return (TransactionalOperator)
        new TransactionAdvice(() -> Duration.ZERO)
            .postProcessAfterInitialization(
                TransactionalOperator.create(manager, definition), name);
  }

  /** Keeps the current transaction's name in the context, as R2DBC's manager does a connection. */
  @SuppressWarnings("serial")
  private final class Manager extends AbstractReactiveTransactionManager {
    @Override
    protected Object doGetTransaction(TransactionSynchronizationManager context) {
      return context.hasResource(this);
    }

    @Override
    protected boolean isExistingTransaction(Object transaction) {
      return (Boolean) transaction;
    }

    @Override
    protected Mono<Void> doBegin(
        TransactionSynchronizationManager context,
        Object transaction,
        TransactionDefinition definition) {
      return Mono.fromRunnable(() -> {
        context.bindResource(this, definition.getName());
        steps.add("begin " + definition.getName());
      });
    }

    @Override
    protected Mono<Object> doSuspend(
        TransactionSynchronizationManager context, Object transaction) {
      return Mono.fromSupplier(() -> context.unbindResource(this));
    }

    @Override
    protected Mono<Void> doResume(
        TransactionSynchronizationManager context, Object transaction, Object suspended) {
      return Mono.fromRunnable(() -> context.bindResource(this, suspended));
    }

    @Override
    protected Mono<Void> doCommit(
        TransactionSynchronizationManager context, GenericReactiveTransaction status) {
      return Mono.fromRunnable(() -> steps.add("commit " + context.unbindResource(this)));
    }

    @Override
    protected Mono<Void> doRollback(
        TransactionSynchronizationManager context, GenericReactiveTransaction status) {
      return Mono.fromRunnable(() -> steps.add("roll back " + context.unbindResource(this)));
    }
  }
}
