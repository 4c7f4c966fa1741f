package io.holdfast.spring.internal.reactive;

import io.holdfast.spring.internal.hold.Grant;
import io.holdfast.spring.internal.hold.GuardedTransaction;
import io.holdfast.spring.internal.hold.Libraries;
import io.holdfast.spring.internal.hold.OpenTransactions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.transaction.reactive.TransactionContext;
import org.springframework.transaction.reactive.TransactionSynchronization;
import org.springframework.transaction.reactive.TransactionSynchronizationManager;
import org.springframework.transaction.support.ResourceHolder;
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
      var bound = spring.getResources();
      return (OpenTransactions)
          bound.computeIfAbsent(OpenTransactions.class, key -> new OpenTransactions());
    }
  }

  /** Returns the pipeline's transaction, or null, for a grant that it is about to depend on. */
  static @Nullable GuardedTransaction guard(ContextView context) {
    GuardedTransaction transaction = follow(context);
    return transaction == null ? null : use(transaction, context);
  }

  private static GuardedTransaction use(GuardedTransaction transaction, ContextView context) {
    context.<Pipeline>getOrEmpty(Pipeline.class).ifPresent(pipeline -> pipeline.use(transaction));
    return transaction;
  }

  /** Returns that transaction, and those of other managers that the pipeline can still write in. */
  static List<GuardedTransaction> joinable(ContextView context) {
    var joinable = new LinkedHashSet<>(Stream.ofNullable(follow(context)).toList());
    List<Object> bound = connections(context);
    Stream.ofNullable(open(context))
        .flatMap(open -> open.list().stream())
        .filter(each -> !Collections.disjoint(each.connections, bound))
        .forEach(joinable::add);
    return joinable.stream().map(each -> use(each, context)).toList();
  }

  /** Returns those of the joinable transactions that can write, as far as Spring tells. */
  static List<GuardedTransaction> writing(ContextView context) {
    List<GuardedTransaction> joinable = joinable(context);
    boolean readOnly =
        !joinable.isEmpty() && context.get(TransactionContext.class).isCurrentTransactionReadOnly();
    return readOnly ? joinable.subList(1, joinable.size()) : joinable;
  }

  /** Fails if one of the transactions can write, and would read rows from before a new lock. */
  static void requireNoSnapshot(
      String lock, List<GuardedTransaction> transactions, ContextView context) {
    if (Libraries.R2DBC
        && !transactions.isEmpty()
        && !context.get(TransactionContext.class).isCurrentTransactionReadOnly()) {
      R2dbcSnapshots.requireNoSnapshot(lock, transactions, context);
    }
  }

  /** Returns the calls within the pipeline's outermost transaction, or null if that is unknown. */
  static @Nullable RunningCalls calls(ContextView context) {
    Pipeline pipeline = context.getOrDefault(Pipeline.class, null);
    return pipeline == null ? null : pipeline.calls;
  }

  /** Returns a copy of what Spring has bound to the pipeline. */
  static Map<Object, Object> resources(ContextView context) {
    TransactionContext spring = context.getOrDefault(TransactionContext.class, null);
    if (spring == null) {
      return Map.of();
    }
    synchronized (spring) {
      return Map.copyOf(spring.getResources());
    }
  }

  private static List<Object> connections(ContextView context) {
    return resources(context).values().stream().filter(ResourceHolder.class::isInstance).toList();
  }

  /** Returns the pipeline's transaction, or null. Once it is suspended, it takes no callbacks. */
  static @Nullable GuardedTransaction follow(ContextView context) {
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
      var own = new ArrayList<>(connections(context));
      open.list().forEach(other -> own.removeAll(other.connections));
      var guard = new Guard(open.begin(own), manager.isCurrentTransactionReadOnly());
      manager.registerSynchronization(guard);
      context.<Pipeline>getOrEmpty(Pipeline.class).ifPresent(pipeline -> pipeline.add(guard));
      return guard.transaction;
    }
  }

  /** Makes the commit of the pipeline's transaction fail, so that it rolls back. */
  static Mono<Void> refuseCommit() {
    return register(
        new TransactionSynchronization() {
          @Override
          public Mono<Void> beforeCommit(boolean readOnly) {
            return Mono.error(new TransactionScope.Rollback());
          }
        });
  }

  static Mono<Void> register(TransactionSynchronization callback) {
    return TransactionSynchronizationManager.forCurrentTransaction()
        .filter(TransactionSynchronizationManager::isSynchronizationActive)
        .doOnNext(manager -> manager.registerSynchronization(callback))
        .then();
  }

  /**
   * The guards within an outermost transaction. If that is stopped while another has suspended it,
   * Spring may call their synchronizations early or never.
   */
  static final class Pipeline {
    final RunningCalls calls = new RunningCalls();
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
      guards.removeIf(each -> each.transaction.hasEnded());
      guards.add(guard);
    }

    private void use(GuardedTransaction transaction) {
      guards.stream()
          .filter(each -> each.transaction == transaction)
          .forEach(each -> each.used = true);
      guarded = true;
    }

    /** Ends the guards without Spring if necessary, giving a commit in progress time to finish. */
    void cancel() {
      if (guards.stream().noneMatch(guard -> guard.used && guard.suspended)) {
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
    private volatile boolean used;
    private volatile boolean suspended;
    private volatile boolean detached;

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
      transaction.end().forEach(Grant::exitInBackground);
      return Mono.empty();
    }
  }
}
