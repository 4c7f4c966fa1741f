package io.holdfast.spring.internal.reactive;

import io.holdfast.spring.internal.hold.Grant;
import io.holdfast.spring.internal.hold.GuardedTransaction;
import io.holdfast.spring.internal.hold.OpenTransactions;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Supplier;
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
      context.<Pipeline>getOrEmpty(Pipeline.class).ifPresent(pipeline -> pipeline.add(guard));
      return guard.transaction;
    }
  }

  /** Makes the commit of the pipeline's transaction fail, so that it rolls back. */
  static Mono<Void> refuseCommit() {
    var refusal =
        new TransactionSynchronization() {
          @Override
          public Mono<Void> beforeCommit(boolean readOnly) {
            return Mono.error(new TransactionScope.Rollback());
          }
        };
    return TransactionSynchronizationManager.forCurrentTransaction()
        .filter(TransactionSynchronizationManager::isSynchronizationActive)
        .doOnNext(manager -> manager.registerSynchronization(refusal))
        .then();
  }

  /**
   * The guards within an outermost transaction. If that is stopped while another has suspended it,
   * Spring may call their synchronizations early or never.
   */
  static final class Pipeline {
    private final List<Guard> guards = new CopyOnWriteArrayList<>();
    private final Supplier<Duration> commitGrace;
    private volatile boolean guarded;

    Pipeline(Supplier<Duration> commitGrace) {
      this.commitGrace = commitGrace;
    }

    /** Returns whether any of the transactions has depended on a grant. */
    boolean isGuarded() {
      return guarded;
    }

    private void add(Guard guard) {
      guards.removeIf(each -> each.ended);
      guards.add(guard);
      guarded = true;
    }

    /** Ends the guards without Spring if necessary, giving a commit in progress time to finish. */
    void cancel() {
      if (guards.stream().noneMatch(guard -> guard.suspended)) {
        return;
      }
      for (Guard guard : guards) {
        guard.detached = true;
        Duration delay = guard.transaction.isCommitting() ? commitGrace.get() : Duration.ZERO;
        Mono.delay(delay).then(Mono.defer(guard::end)).subscribe();
      }
    }
  }

  private static final class Guard implements TransactionSynchronization {
    private final GuardedTransaction transaction;
    private final boolean readOnly;
    private volatile boolean suspended;
    private volatile boolean detached;
    private volatile boolean ended;

    Guard(GuardedTransaction transaction, boolean readOnly) {
      this.readOnly = readOnly;
      this.transaction = transaction;
    }

    @Override
    public Mono<Void> suspend() {
      return Mono.fromRunnable(() -> suspended = true);
    }

    @Override
    public Mono<Void> resume() {
      return Mono.fromRunnable(() -> suspended = false);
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
      return Mono.defer(() -> detached && status != STATUS_COMMITTED ? Mono.empty() : end());
    }

    /** Does not wait for the release, which would keep a connection while the store is down. */
    private Mono<Void> end() {
      ended = true;
      for (Grant grant : transaction.end()) {
        CompletableFuture<?> unused = grant.exitAsync();
      }
      return Mono.empty();
    }
  }
}
