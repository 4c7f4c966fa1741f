package io.holdfast.spring.internal.reactive;

import io.holdfast.spring.internal.hold.Call;
import io.holdfast.spring.internal.hold.Grant;
import io.holdfast.spring.internal.hold.GuardedTransaction;
import io.holdfast.spring.internal.hold.Libraries;
import java.lang.reflect.Method;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CancellationException;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.aopalliance.intercept.MethodInterceptor;
import org.aopalliance.intercept.MethodInvocation;
import org.jspecify.annotations.Nullable;
import org.reactivestreams.Publisher;
import org.springframework.aop.Advisor;
import org.springframework.aop.ProxyMethodInvocation;
import org.springframework.aop.framework.Advised;
import org.springframework.aop.support.AopUtils;
import org.springframework.aop.support.DefaultPointcutAdvisor;
import org.springframework.aop.support.StaticMethodMatcherPointcut;
import org.springframework.beans.factory.config.SmartInstantiationAwareBeanPostProcessor;
import org.springframework.transaction.interceptor.TransactionInterceptor;
import org.springframework.transaction.reactive.TransactionCallback;
import org.springframework.transaction.reactive.TransactionalOperator;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.util.context.ContextView;

/**
 * Guards the reactive transactions that begin under a grant. A transaction manager's listeners do
 * not see Reactor's context, so this surrounds {@code @Transactional} and the operator beans.
 */
public final class TransactionAdvice implements SmartInstantiationAwareBeanPostProcessor {
  private static final String STATE = TransactionAdvice.class.getName();

  /** A reactive transaction runs the method on subscription, and any other kind at once. */
  private enum State {
    UNKNOWN,
    IMMEDIATE,
    REACTIVE
  }

  private final Supplier<Duration> grace;

  /**
   * Creates the post-processor.
   *
   * @param grace how long a commit may take once Spring can no longer report its end
   */
  public TransactionAdvice(Supplier<Duration> grace) {
    this.grace = grace;
  }

  /** Returns whether an invocation runs in its own reactive transaction advice. */
  public static boolean covers(MethodInvocation invocation) {
    return ((ProxyMethodInvocation) invocation).getUserAttribute(STATE) == State.REACTIVE;
  }

  /** Reaches the proxy of a bean in a cycle. */
  @Override
  public Object getEarlyBeanReference(Object bean, String name) {
    return bean instanceof Advised ? postProcessAfterInitialization(bean, name) : bean;
  }

  @Override
  public Object postProcessAfterInitialization(Object bean, String name) {
    // An application's own implementation may be injected by its class.
    if (bean instanceof TransactionalOperator operator
        && bean.getClass().getPackage() == TransactionalOperator.class.getPackage()) {
      return new Operator(operator, this);
    }
    if (bean instanceof Advised proxy && !proxy.isFrozen() && !isGuarded(proxy)) {
      for (Advisor advisor : proxy.getAdvisors()) {
        if (advisor.getAdvice() instanceof TransactionInterceptor interceptor) {
          proxy.addAdvisor(proxy.indexOf(advisor), advisor(this::outside));
          proxy.addAdvisor(proxy.indexOf(advisor) + 1, advisor(call -> inside(call, interceptor)));
        }
      }
    }
    return bean;
  }

  private static boolean isGuarded(Advised proxy) {
    return Stream.of(proxy.getAdvisors())
        .anyMatch(each ->
            each instanceof DefaultPointcutAdvisor advisor
                && advisor.getPointcut() instanceof ReactiveMethods);
  }

  private static Advisor advisor(MethodInterceptor advice) {
    return new DefaultPointcutAdvisor(new ReactiveMethods(), advice);
  }

  private static final class ReactiveMethods extends StaticMethodMatcherPointcut {
    @Override
    public boolean matches(Method method, Class<?> type) {
      return method.getReturnType() == Mono.class || method.getReturnType() == Flux.class;
    }
  }

  private @Nullable Object outside(MethodInvocation intercepted) throws Throwable {
    var invocation = (ProxyMethodInvocation) intercepted;
    invocation.setUserAttribute(STATE, State.UNKNOWN);
    Object result = invocation.invocableClone().proceed();
    if (invocation.getUserAttribute(STATE) == State.IMMEDIATE) {
      return result;
    }
    invocation.setUserAttribute(STATE, State.REACTIVE);
    // Subscribing again to one result, as a retry does, would skip the advice inside.
    return asResultOf(
        invocation, around(() -> ContextCalls.proceed(null, invocation.invocableClone())));
  }

  private static @Nullable Object inside(
      MethodInvocation invocation, TransactionInterceptor interceptor) throws Throwable {
    if (!covers(invocation)) {
      ((ProxyMethodInvocation) invocation).setUserAttribute(STATE, State.IMMEDIATE);
      return invocation.proceed();
    }
    Object bean = invocation.getThis();
    Class<?> type = bean == null ? null : AopUtils.getTargetClass(bean);
    Method method = AopUtils.getMostSpecificMethod(invocation.getMethod(), type);
    var ensureRollback =
        Mono.defer(() -> ensureRollback(interceptor, invocation.getMethod(), type));
    Flux<Object> work =
        Flux.deferContextual(context -> {
          Call call = ContextCalls.get(context);
          GuardedTransaction transaction = join(context);
          return Flux.fromIterable(Call.of(method, call))
              .concatMap(each -> admit(each, transaction))
              .thenMany(Flux.defer(() -> ContextCalls.proceed(call, invocation)))
              .transform(each -> rollBackIfAbandoned(each, Call.of(method, call), ensureRollback));
        });
    return asResultOf(invocation, TransactionScope.work(work, ensureRollback));
  }

  private static Flux<Object> rollBackIfAbandoned(
      Flux<Object> work, List<Call> calls, Mono<Void> ensureRollback) {
    Mono<Object> outcome =
        Mono.defer(() ->
            calls.stream().anyMatch(Call::isAbandoned)
                ? ensureRollback.then(Mono.error(new TransactionScope.Rollback()))
                : Mono.empty());
    return calls.isEmpty()
        ? work
        : work.onErrorResume(failure -> outcome.then(Mono.error(failure))).concatWith(outcome);
  }

  /** A cancelled transaction rolls back even if the method's rules commit on every failure. */
  private static Mono<Void> ensureRollback(
      TransactionInterceptor interceptor, Method method, @Nullable Class<?> type) {
    var source = interceptor.getTransactionAttributeSource();
    var rules = source == null ? null : source.getTransactionAttribute(method, type);
    boolean commits = rules != null && !rules.rollbackOn(new TransactionScope.Rollback());
    return commits ? ContextTransactions.refuseCommit() : Mono.empty();
  }

  private static Object asResultOf(MethodInvocation invocation, Flux<Object> work) {
    return invocation.getMethod().getReturnType() == Mono.class ? Mono.fromDirect(work) : work;
  }

  private <T> Flux<T> around(Supplier<Publisher<T>> transaction) {
    return TransactionScope.around(transaction, grace).contextWrite(ContextCalls.capture());
  }

  /** Makes the pipeline's transaction depend on the grants around it. */
  private static @Nullable GuardedTransaction join(ContextView context) {
    Call call = ContextCalls.get(context);
    Call creator = ContextCalls.creator(context);
    GuardedTransaction transaction =
        call == null && creator == null
            ? ContextTransactions.follow(context)
            : ContextTransactions.guard(context);
    if (transaction != null) {
      transaction.joinAll(call);
      transaction.joinAll(creator);
    }
    return transaction;
  }

  private static Mono<Void> admit(Call call, @Nullable GuardedTransaction transaction) {
    call.runsIn(transaction);
    if (call.isAbandoned()) {
      return Mono.error(new CancellationException("the caller has left"));
    }
    return call.fenced ? fence(call.grant(), !call.hasOwnTransaction()) : Mono.empty();
  }

  /**
   * Fences the pipeline's transaction.
   *
   * @param mayHaveRead false if the transaction has just begun
   */
  public static Mono<Void> fence(Grant grant, boolean mayHaveRead) {
    return Libraries.R2DBC
        ? R2dbcTransactionFence.admit(grant, mayHaveRead)
        : Mono.error(
            new IllegalStateException(
                "cannot fence '" + grant.name() + "': add Spring's R2DBC support"));
  }

  private record Operator(TransactionalOperator delegate, TransactionAdvice advice)
      implements TransactionalOperator {
    @Override
    public <T> Mono<T> transactional(Mono<T> work) {
      return Mono.fromDirect(
          advice.around(() -> delegate.transactional(Mono.fromDirect(joined(() -> work)))));
    }

    @Override
    public <T> Flux<T> execute(TransactionCallback<T> action) {
      return advice.around(
          () -> delegate.execute(status -> joined(() -> action.doInTransaction(status))));
    }

    private static <T> Flux<T> joined(Supplier<Publisher<T>> work) {
      Flux<T> joined =
          Flux.deferContextual(context -> {
            join(context);
            return work.get();
          });
      return TransactionScope.work(joined, Mono.empty());
    }
  }
}
