package io.holdfast.spring.internal.reactive;

import io.holdfast.spring.internal.reactive.ContextTransactions.Pipeline;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.reactivestreams.Publisher;
import org.reactivestreams.Subscription;
import reactor.core.CoreSubscriber;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Operators;
import reactor.core.publisher.Sinks;
import reactor.util.context.Context;
import reactor.util.context.ContextView;

/**
 * One subscription to a transactional method or operator. Thread-safe.
 *
 * <p>Spring rolls a cancelled transaction back at once. A statement that another thread is about to
 * send can then follow the rollback and commit without the fence. Nested transactions also roll
 * back at the same time, although they share one context, so that one can stay open with the
 * fence's row locked. Once a pipeline depends on a grant, Spring therefore sees a failure instead
 * of a cancellation: after the work has ended, and in the innermost transaction first.
 */
final class TransactionScope {
  /** How long the work of a cancelled outermost transaction may go on before it is stopped. */
  private static final Duration WORK_GRACE = Duration.ofSeconds(1);

  /** A stopped inner transaction may wait for the connection or a row of the suspended one. */
  private static final Duration INNER_GRACE = Duration.ofSeconds(2);

  /** Makes Spring roll back. It is an error because rollback rules often exempt exceptions. */
  static final class Rollback extends Error {
    private static final long serialVersionUID = 1;

    Rollback() {
      super("the transaction was cancelled", null, false, false);
    }
  }

  /** Marks the work's context. A transaction in a callback of the commit is not nested in it. */
  private record Inside(TransactionScope scope) {}

  private enum Phase {
    BEGINNING,
    BEGUN,
    NEVER_BEGUN
  }

  private final @Nullable TransactionScope parent;
  private final Pipeline pipeline;
  private final @Nullable SavedTransaction enclosing;
  private final List<TransactionScope> children = new CopyOnWriteArrayList<>();
  private final AtomicReference<Phase> phase = new AtomicReference<>(Phase.BEGINNING);
  private final AtomicBoolean stopped = new AtomicBoolean();
  private final Sinks.Empty<Void> stopSignal = Sinks.empty();

  /** Completes when Spring has committed or rolled back, or this scope is abandoned. */
  private final Sinks.Empty<Void> ended = Sinks.empty();

  /** Whether the subscriber has left. */
  private volatile boolean cancelled;

  /** Whether the work ended before any cancellation, which then has no effect. */
  private volatile boolean workCompleted;

  /** Without its context, an abandoned transaction fails before it returns its connection. */
  private volatile Mono<Void> afterFailure = Mono.empty();

  private volatile @Nullable Subscription upstream;

  private TransactionScope(ContextView context, Supplier<Duration> commitGrace) {
    Inside outer = context.getOrDefault(Inside.class, null);
    this.parent = outer == null ? null : outer.scope;
    this.pipeline = outer == null ? new Pipeline(commitGrace) : outer.scope.pipeline;
    this.enclosing = pipeline.isGuarded() ? SavedTransaction.of(context) : null;
  }

  /** Surrounds Spring's part, which begins and ends a transaction around {@link #work}. */
  static <T> Flux<T> around(Supplier<Publisher<T>> transaction, Supplier<Duration> commitGrace) {
    return Flux.deferContextual(context -> {
      Flux<T> source = Flux.from(transaction.get());
      var scope = new TransactionScope(context, commitGrace);
      if (!scope.register()) {
        return Flux.error(cannotCommit());
      }
      return source.transform(Operators.<T, T>lift((_, actual) -> scope.new Relay<T>(actual)));
    });
  }

  /**
   * Surrounds the work inside a transaction.
   *
   * @param beforeRollback runs before Spring receives a {@link Rollback}
   */
  static <T> Flux<T> work(Flux<T> work, Mono<Void> beforeRollback) {
    return Flux.deferContextual(
        context -> context.get(TransactionScope.class).run(work, beforeRollback));
  }

  private static CancellationException cannotCommit() {
    return new CancellationException(
        "cannot commit the transaction: one around it was cancelled, or one inside it was cancelled"
            + " and did not end; retry the whole call");
  }

  /** Returns false if the enclosing transaction may already be rolling back. */
  private boolean register() {
    if (parent == null) {
      return true;
    }
    parent.children.add(this);
    if (parent.stopped.get() && !parent.workCompleted) {
      end();
      return false;
    }
    return true;
  }

  private <T> Flux<T> run(Flux<T> work, Mono<Void> beforeRollback) {
    phase.set(Phase.BEGUN);
    Mono<T> outcome =
        Mono.defer(() -> {
          workCompleted = !cancelled && !stopped.get();
          return workCompleted ? Mono.empty() : beforeRollback.then(Mono.error(new Rollback()));
        });
    Mono<T> finish = Mono.defer(this::awaitStoppedChildren).then(outcome);
    Flux<T> running = stopped.get() ? Flux.empty() : untilStopped(work);
    return running
        .contextWrite(context -> context.put(Inside.class, new Inside(this)))
        .onErrorResume(failure -> finish.then(Mono.error(failure)))
        .concatWith(finish);
  }

  /**
   * A stop on another thread can make {@code takeUntilOther} complete before it has called {@code
   * onSubscribe}, and {@code concatWith} can then lose the rollback. {@code flatMapMany} calls
   * {@code onSubscribe} first, unless Reactor optimises it away, which {@code hide} prevents.
   */
  private <T> Flux<T> untilStopped(Flux<T> work) {
    return Mono.just(work).hide().flatMapMany(each -> each.takeUntilOther(stopSignal.asMono()));
  }

  private Mono<Void> awaitStoppedChildren() {
    return Flux.fromIterable(children)
        .filter(child -> stopped.get() || child.stopped.get())
        .flatMap(
            child -> child.ended.asMono().timeout(INNER_GRACE, Mono.defer(() -> abandon(child))))
        .then();
  }

  /** Takes the context back. A transaction that has begun may still use it, so this one fails. */
  private Mono<Void> abandon(TransactionScope child) {
    if (child.phase.get() != Phase.BEGUN) {
      return child.abandonBegin();
    }
    stop();
    pipeline.cancel();
    if (child.enclosing != null) {
      child.afterFailure = child.enclosing.closeInnerConnections();
    }
    return child.resumeEnclosing();
  }

  private Mono<Void> abandonBegin() {
    Subscription subscription = upstream;
    if (subscription == null || !phase.compareAndSet(Phase.BEGINNING, Phase.NEVER_BEGUN)) {
      return ended.asMono().timeout(INNER_GRACE, Mono.empty());
    }
    subscription.cancel();
    return resumeEnclosing();
  }

  private Mono<Void> resumeEnclosing() {
    return (enclosing == null ? Mono.<Void>empty() : enclosing.resume()).doOnTerminate(this::end);
  }

  /** Cancels the work here and in the transactions inside. */
  private void stop() {
    if (stopped.getAndSet(true) || workCompleted) {
      return;
    }
    if (parent == null) {
      pipeline.cancel();
    }
    var _ = stopSignal.tryEmitEmpty();
    children.forEach(TransactionScope::stop);
    if (phase.get() == Phase.BEGINNING) {
      unlessEndedIn(INNER_GRACE).flatMap(late -> abandonBegin()).subscribe();
    }
  }

  private Mono<Long> unlessEndedIn(Duration time) {
    return Mono.delay(time).takeUntilOther(ended.asMono());
  }

  private void end() {
    if (parent != null) {
      parent.children.remove(this);
    }
    var _ = ended.tryEmitEmpty();
  }

  /** Passes Spring's signals to the subscriber, and decides what its cancellation does. */
  private final class Relay<T> implements CoreSubscriber<T> {
    private final CoreSubscriber<? super T> actual;
    private final Context context;
    private volatile boolean emitted;

    Relay(CoreSubscriber<? super T> actual) {
      this.actual = actual;
      this.context =
          actual
              .currentContext()
              .delete(Inside.class)
              .put(TransactionScope.class, TransactionScope.this)
              .put(Pipeline.class, pipeline);
    }

    @Override
    public Context currentContext() {
      return context;
    }

    @Override
    public void onSubscribe(Subscription subscription) {
      upstream = subscription;
      actual.onSubscribe(
          new Subscription() {
            @Override
            public void request(long count) {
              subscription.request(count);
            }

            @Override
            public void cancel() {
              onCancel(subscription);
            }
          });
    }

    private void onCancel(Subscription subscription) {
      if (!pipeline.isGuarded()) {
        subscription.cancel();
        end();
        return;
      }
      cancelled = true;
      // An enclosing transaction needs its context back, and a stream may have no end.
      if (parent != null || emitted) {
        stop();
      } else {
        // Stopping a locked method would release its lock while a call that it made still runs.
        unlessEndedIn(WORK_GRACE)
            .flatMap(late -> Mono.fromFuture(pipeline.calls.close()).thenReturn(late))
            .subscribe(late -> stop());
      }
      subscription.request(Long.MAX_VALUE); // A value must not hold back the end.
    }

    @Override
    public void onNext(T value) {
      emitted = true;
      if (cancelled) {
        Operators.onDiscard(value, context);
        stop();
      } else {
        actual.onNext(value);
      }
    }

    @Override
    public void onError(Throwable failure) {
      afterFailure.subscribe();
      if (parent == null) {
        pipeline.cancel();
      }
      end();
      if (!cancelled) {
        actual.onError(failure instanceof Rollback ? cannotCommit() : failure);
      }
    }

    @Override
    public void onComplete() {
      end();
      if (!cancelled) {
        actual.onComplete();
      }
    }
  }
}
