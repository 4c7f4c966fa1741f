package io.holdfast.spring.internal.reactive;

import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.springframework.transaction.reactive.TransactionContext;
import org.springframework.transaction.reactive.TransactionSynchronization;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.util.context.ContextView;

/**
 * The state of a transaction that another may suspend. Spring does not resume it if the other is
 * cancelled before it has begun.
 */
record SavedTransaction(
    TransactionContext spring,
    Map<Object, Object> resources,
    Set<TransactionSynchronization> synchronizations,
    @Nullable String name,
    boolean readOnly,
    @Nullable Integer isolation,
    boolean active) {

  /** Saves the pipeline's transaction. Returns null if there is none. */
  static @Nullable SavedTransaction of(ContextView context) {
    TransactionContext spring = context.getOrDefault(TransactionContext.class, null);
    if (spring == null) {
      return null;
    }
    synchronized (spring) {
      Set<TransactionSynchronization> synchronizations = spring.getSynchronizations();
      return synchronizations == null
          ? null
          : new SavedTransaction(
              spring,
              Map.copyOf(spring.getResources()),
              synchronizations,
              spring.getCurrentTransactionName(),
              spring.isCurrentTransactionReadOnly(),
              spring.getCurrentTransactionIsolationLevel(),
              spring.isActualTransactionActive());
    }
  }

  /** Makes the transaction the current one again, if it is suspended. */
  Mono<Void> resume() {
    synchronized (spring) {
      if (spring.getSynchronizations() != null) {
        return Mono.empty();
      }
      spring.getResources().putAll(resources);
      spring.setSynchronizations(synchronizations);
      spring.setCurrentTransactionName(name);
      spring.setCurrentTransactionReadOnly(readOnly);
      spring.setCurrentTransactionIsolationLevel(isolation);
      spring.setActualTransactionActive(active);
    }
    return Flux.fromIterable(synchronizations).concatMap(TransactionSynchronization::resume).then();
  }
}
