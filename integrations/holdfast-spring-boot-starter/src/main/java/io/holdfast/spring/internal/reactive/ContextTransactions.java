package io.holdfast.spring.internal.reactive;

import io.holdfast.spring.internal.hold.Grant;
import io.holdfast.spring.internal.hold.GuardedTransaction;
import io.holdfast.spring.internal.hold.OpenTransactions;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.springframework.transaction.reactive.TransactionContext;
import org.springframework.transaction.reactive.TransactionSynchronization;
import org.springframework.transaction.reactive.TransactionSynchronizationManager;
import reactor.core.publisher.Mono;
import reactor.util.context.ContextView;

/** Guards the transactions that Spring keeps in Reactor's context. */
final class ContextTransactions {
  private ContextTransactions() {}

  /** Returns the pipeline's guarded transactions, or null outside transactions. */
  static @Nullable OpenTransactions open(ContextView context) {
    TransactionContext spring = context.getOrDefault(TransactionContext.class, null);
    if (spring == null) {
      return null;
    }
    synchronized (spring) {
      return (OpenTransactions)
          spring
              .getResources()
              .computeIfAbsent(OpenTransactions.class, key -> new OpenTransactions());
    }
  }

  /** Starts guarding the pipeline's transaction if necessary. Returns null if there is none. */
  static @Nullable GuardedTransaction guard(ContextView context) {
    OpenTransactions open = open(context);
    if (open == null) {
      return null;
    }
    TransactionContext spring = context.get(TransactionContext.class);
    synchronized (spring) {
      var manager = new TransactionSynchronizationManager(spring);
      if (!manager.isSynchronizationActive() || !manager.isActualTransactionActive()) {
        return null;
      }
      for (var synchronization : manager.getSynchronizations()) {
        if (synchronization instanceof Guard guard) {
          return guard.transaction;
        }
      }
      var guard = new Guard(open.begin(), manager.isCurrentTransactionReadOnly());
      manager.registerSynchronization(guard);
      TransactionScope.markGuarded(context);
      return guard.transaction;
    }
  }

  /** Makes the commit of the pipeline's transaction fail, so that it rolls back. */
  static Mono<Void> refuseCommit() {
    var refusal =
        new TransactionSynchronization() {
          @Override
          public Mono<Void> beforeCommit(boolean readOnly) {
            return Mono.error(TransactionScope.cancellation());
          }
        };
    return TransactionSynchronizationManager.forCurrentTransaction()
        .filter(TransactionSynchronizationManager::isSynchronizationActive)
        .doOnNext(manager -> manager.registerSynchronization(refusal))
        .then();
  }

  private static final class Guard implements TransactionSynchronization {
    private final GuardedTransaction transaction;
    private final boolean readOnly;

    Guard(GuardedTransaction transaction, boolean readOnly) {
      this.readOnly = readOnly;
      this.transaction = transaction;
    }

    @Override
    public Mono<Void> beforeCommit(boolean readOnly) {
      return Mono.fromFuture(transaction::whenCertain)
          .then(Mono.fromRunnable(transaction::beginCommit));
    }

    @Override
    public Mono<Void> afterCommit() {
      return readOnly ? Mono.empty() : Mono.fromRunnable(transaction::committedWrites);
    }

    @Override
    public Mono<Void> afterCompletion(int status) {
      return Mono.defer(this::end);
    }

    /** Does not wait for the release, which would keep a connection while the store is down. */
    private Mono<Void> end() {
      for (Grant grant : transaction.end()) {
        CompletableFuture<?> unused = grant.exitAsync();
      }
      return Mono.empty();
    }
  }
}
