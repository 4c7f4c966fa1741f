package io.holdfast.spring.internal.reactive;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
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
 * <p>When nested transactions are cancelled, Spring rolls them all back at once, although they
 * share one context. It can then skip a rollback, which leaves the fence's row locked, and lose a
 * connection. So once a pipeline depends on a grant, Spring does not see a cancellation: the bodies
 * are cancelled and then fail, the innermost first.
 */
final class TransactionScope {
  /** The pool may have no connection for a new transaction until the suspended one has ended. */
  private static final Duration BEGIN_GRACE = Duration.ofSeconds(2);

  /** Marks a body's context. A transaction in a callback of the commit is not nested in it. */
  private record Inside(TransactionScope scope) {}

  private final @Nullable TransactionScope parent;
  private final AtomicBoolean guarded;
  private final @Nullable SavedTransaction enclosing;
  private final List<TransactionScope> children = new CopyOnWriteArrayList<>();
  private final Sinks.Empty<Void> abortion = Sinks.empty();
  private final Sinks.Empty<Void> ended = Sinks.empty();
  private final AtomicBoolean aborted = new AtomicBoolean();
  private final AtomicBoolean beginning = new AtomicBoolean(true);
  private volatile boolean finished;
  private volatile @Nullable Subscription spring;

  private TransactionScope(ContextView context) {
    Inside outer = context.getOrDefault(Inside.class, null);
    this.parent = outer == null ? null : outer.scope;
    this.guarded = outer == null ? new AtomicBoolean() : outer.scope.guarded;
    this.enclosing = guarded.get() ? SavedTransaction.of(context) : null;
  }

  /** Surrounds Spring's part, which begins and ends a transaction around {@link #body}. */
  static <T> Flux<T> around(Supplier<Publisher<T>> transaction) {
    return Flux.deferContextual(
        context -> {
          Flux<T> work = Flux.from(transaction.get());
          var scope = new TransactionScope(context);
          if (!scope.register()) {
            return Flux.error(cancellation());
          }
          return work.transform(
              Operators.<T, T>lift((source, actual) -> scope.new Relay<T>(actual)));
        });
  }

  /**
   * Surrounds the work inside a transaction.
   *
   * @param beforeFailure runs before a cancellation is reported to Spring as a failure
   */
  static <T> Flux<T> body(Flux<T> work, Mono<Void> beforeFailure) {
    return Flux.deferContextual(
        context -> context.get(TransactionScope.class).run(work, beforeFailure));
  }

  /** Records that a transaction of the pipeline depends on a grant. */
  static void markGuarded(ContextView context) {
    context
        .<TransactionScope>getOrEmpty(TransactionScope.class)
        .ifPresent(scope -> scope.guarded.set(true));
  }

  static CancellationException cancellation() {
    return new CancellationException("the transaction was cancelled");
  }

  /** Returns false if the enclosing transaction may already be rolling back. */
  private boolean register() {
    if (parent == null) {
      return true;
    }
    parent.children.add(this);
    if (parent.aborted.get() && !parent.finished) {
      end();
      return false;
    }
    return true;
  }

  private <T> Flux<T> run(Flux<T> work, Mono<Void> beforeFailure) {
    beginning.set(false);
    Mono<T> outcome =
        Mono.defer(
            () -> {
              finished = !aborted.get();
              return finished ? Mono.empty() : beforeFailure.then(Mono.error(cancellation()));
            });
    Flux<T> running = aborted.get() ? Flux.empty() : work.takeUntilOther(abortion.asMono());
    return running
        .contextWrite(context -> context.put(Inside.class, new Inside(this)))
        .onErrorResume(failure -> abortedChildren().then(outcome).then(Mono.error(failure)))
        .concatWith(abortedChildren().then(outcome));
  }

  /** Completes when the cancelled transactions inside this one have ended. */
  private Mono<Void> abortedChildren() {
    return Flux.fromIterable(children)
        .filter(child -> aborted.get() || child.aborted.get())
        .concatMap(child -> child.ended.asMono())
        .then();
  }

  private void abort() {
    if (aborted.getAndSet(true) || finished) {
      return;
    }
    var unused = abortion.tryEmitEmpty();
    children.forEach(TransactionScope::abort);
    if (beginning.get()) {
      Mono.delay(BEGIN_GRACE).takeUntilOther(ended.asMono()).subscribe(late -> abandonBegin());
    }
  }

  private void abandonBegin() {
    Subscription subscription = spring;
    if (subscription != null && beginning.getAndSet(false)) {
      subscription.cancel();
      Mono<Void> resumed = enclosing == null ? Mono.empty() : enclosing.resume();
      resumed.doOnTerminate(this::end).subscribe();
    }
  }

  private void end() {
    if (parent != null) {
      parent.children.remove(this);
    }
    var unused = ended.tryEmitEmpty();
  }

  /** Passes Spring's signals to the caller, and decides what the caller's cancellation does. */
  private final class Relay<T> implements CoreSubscriber<T> {
    private final CoreSubscriber<? super T> actual;
    private final Context context;
    private volatile boolean cancelled;

    Relay(CoreSubscriber<? super T> actual) {
      this.actual = actual;
      this.context =
          actual
              .currentContext()
              .delete(Inside.class)
              .put(TransactionScope.class, TransactionScope.this);
    }

    @Override
    public Context currentContext() {
      return context;
    }

    @Override
    public void onSubscribe(Subscription subscription) {
      spring = subscription;
      actual.onSubscribe(
          new Subscription() {
            @Override
            public void request(long count) {
              subscription.request(count);
            }

            @Override
            public void cancel() {
              cancelled = true;
              if (guarded.get()) {
                abort();
                subscription.request(Long.MAX_VALUE); // A value must not hold back the end.
              } else {
                subscription.cancel();
                end();
              }
            }
          });
    }

    @Override
    public void onNext(T value) {
      if (cancelled) {
        Operators.onDiscard(value, context);
      } else {
        actual.onNext(value);
      }
    }

    @Override
    public void onError(Throwable failure) {
      end();
      if (!cancelled) {
        actual.onError(failure);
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
