package io.holdfast.spring.internal.method;

import io.holdfast.spring.DistributedLock;
import io.holdfast.spring.LeaderOnly;
import io.holdfast.spring.internal.hold.Call;
import io.holdfast.spring.internal.hold.CurrentCall;
import io.holdfast.spring.internal.hold.Grant;
import io.holdfast.spring.internal.hold.GuardedTransaction;
import io.holdfast.spring.internal.hold.Libraries;
import io.holdfast.spring.internal.reactive.TransactionAdvice;
import io.holdfast.spring.internal.transaction.JdbcTransactionFence;
import io.holdfast.spring.internal.transaction.ThreadTransactions;
import java.lang.reflect.Method;
import java.util.List;
import java.util.Objects;
import org.aopalliance.intercept.MethodInterceptor;
import org.aopalliance.intercept.MethodInvocation;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.support.AopUtils;
import org.springframework.core.annotation.AnnotatedElementUtils;

/** Runs directly around an annotated method: inside its transaction, and once for each retry. */
final class InsideAdvice implements MethodInterceptor {
  static Method methodOf(MethodInvocation invocation) {
    return AopUtils.getMostSpecificMethod(
        invocation.getMethod(),
        AopUtils.getTargetClass(Objects.requireNonNull(invocation.getThis())));
  }

  static boolean isFenced(Method method) {
    var lock = AnnotatedElementUtils.findMergedAnnotation(method, DistributedLock.class);
    return (lock != null && lock.fenced()) || isFencedForLeader(method);
  }

  static boolean isFencedForLeader(Method method) {
    var leader = AnnotatedElementUtils.findMergedAnnotation(method, LeaderOnly.class);
    return leader != null && leader.fenced();
  }

  /** Keeps a grant until the caller's transaction ends, and returns that transaction, if any. */
  static @Nullable GuardedTransaction keepForCaller(Grant grant) {
    GuardedTransaction callers = Libraries.TRANSACTIONS ? ThreadTransactions.guard() : null;
    if (callers != null) {
      callers.keep(grant);
    }
    return callers;
  }

  @Override
  public @Nullable Object invoke(MethodInvocation invocation) throws Throwable {
    Method method = methodOf(invocation);
    List<Call> calls = Call.of(method, CurrentCall.get());
    if (calls.isEmpty() && isFenced(method)) {
      throw new IllegalStateException(
          "cannot fence " + method + ": other advice moved it off the thread of its lock");
    }
    for (Call call : calls) {
      call.grant().check();
      if (!Libraries.isMono(method.getReturnType())) {
        enterTransaction(call);
      } else if (call.isFenced() && !TransactionAdvice.covers(invocation)) {
        throw new IllegalStateException(
            "cannot fence "
                + method
                + ": a JDBC transaction ends before the Mono does; use an R2DBC transaction manager");
      }
    }
    return invocation.proceed();
  }

  private static void enterTransaction(Call call) {
    GuardedTransaction transaction = Libraries.TRANSACTIONS ? ThreadTransactions.guard() : null;
    call.runsIn(transaction);
    if (transaction != null) {
      transaction.join(call.grant());
    }
    if (call.isFenced()) {
      JdbcTransactionFence.admit(call.grant(), !call.hasOwnTransaction());
    }
  }
}
