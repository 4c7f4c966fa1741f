package io.holdfast.spring.internal.reactive;

import io.holdfast.spring.internal.hold.Libraries;
import io.r2dbc.spi.Connection;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.springframework.r2dbc.connection.ConnectionHolder;
import org.springframework.transaction.reactive.TransactionContext;
import org.springframework.transaction.reactive.TransactionSynchronization;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.util.context.ContextView;

/**
 * The state of a transaction that another may suspend. Spring resumes it only when the other ends.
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

  /** Returns a step that closes the connections of the transaction that has suspended this one. */
  Mono<Void> closeInnerConnections() {
    synchronized (spring) {
      var inner = new ArrayList<>(spring.getResources().values());
      inner.removeAll(resources.values());
      return Libraries.R2DBC ? R2dbc.close(inner) : Mono.empty();
    }
  }

  /** Makes the transaction the current one again. */
  @SuppressWarnings("ReferenceEquality")
  Mono<Void> resume() {
    synchronized (spring) {
      if (spring.getSynchronizations() == synchronizations) {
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

  /** Is loaded only if the application has R2DBC. */
  private static final class R2dbc {
    static Mono<Void> close(List<Object> resources) {
      var connections =
          resources.stream()
              .filter(ConnectionHolder.class::isInstance)
              .map(holder -> ((ConnectionHolder) holder).getConnection())
              .toList();
      return Flux.fromIterable(connections).concatMap(Connection::close).then().onErrorComplete();
    }
  }
}
