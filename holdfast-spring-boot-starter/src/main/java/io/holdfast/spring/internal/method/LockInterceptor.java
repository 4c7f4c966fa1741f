package io.holdfast.spring.internal.method;

import io.holdfast.locks.Locks;
import io.holdfast.spring.DistributedLock;
import io.holdfast.spring.internal.store.SetupException;
import java.lang.reflect.Method;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import org.aopalliance.intercept.MethodInterceptor;
import org.aopalliance.intercept.MethodInvocation;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.support.AopUtils;
import org.springframework.beans.factory.config.ConfigurableBeanFactory;
import org.springframework.boot.convert.DurationStyle;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.expression.ExpressionException;
import org.springframework.util.ClassUtils;
import org.springframework.util.function.SingletonSupplier;

/** Implements {@link DistributedLock}. Thread-safe. */
final class LockInterceptor implements MethodInterceptor {
  private static final boolean TRANSACTIONS =
      ClassUtils.isPresent(
          "org.springframework.transaction.support.TransactionSynchronization",
          LockInterceptor.class.getClassLoader());
  private static final Duration ONE_ATTEMPT = Duration.ofMillis(1);

  private record Declaration(LockName name, Duration timeout) {}

  private final ConfigurableBeanFactory beans;
  private final SingletonSupplier<Locks> locks;
  private final Map<Method, Declaration> declarations = new ConcurrentHashMap<>();
  private final ReentrantHolds holds = new ReentrantHolds();

  LockInterceptor(ConfigurableBeanFactory beans) {
    this.beans = beans;
    this.locks = SingletonSupplier.of(() -> beans.getBean(Locks.class));
  }

  /** Parses a method's annotation now, so that a mistake fails start-up. */
  void prepare(Method method) {
    declarations.computeIfAbsent(method, this::parse);
  }

  private Declaration parse(Method method) {
    var lock =
        Objects.requireNonNull(
            AnnotatedElementUtils.findMergedAnnotation(method, DistributedLock.class));
    try {
      Duration timeout = DurationStyle.detectAndParse(beans.resolveEmbeddedValue(lock.timeout()));
      if (timeout.isNegative()) {
        throw new IllegalArgumentException("the timeout is negative");
      }
      return new Declaration(
          new LockName(method, Objects.requireNonNull(beans.resolveEmbeddedValue(lock.name()))),
          timeout.isZero() ? ONE_ATTEMPT : timeout);
    } catch (IllegalArgumentException | ExpressionException e) {
      throw new SetupException(
          "@DistributedLock on " + method + " is invalid: " + e.getMessage() + ".",
          "Correct its name or timeout.");
    }
  }

  @Override
  public @Nullable Object invoke(MethodInvocation call) throws Throwable {
    Method method =
        AopUtils.getMostSpecificMethod(
            call.getMethod(), AopUtils.getTargetClass(Objects.requireNonNull(call.getThis())));
    Declaration declared = declarations.computeIfAbsent(method, this::parse);
    var hold =
        holds.enter(locks.obtain().mutex(declared.name.evaluate(call, beans)), declared.timeout);
    try {
      hold.check();
      if (TRANSACTIONS) {
        TransactionHold.joinIfActive(hold);
      }
      Object result = TokenScope.proceed(call, hold.token());
      if (result instanceof CompletionStage<?> stage) {
        CompletableFuture<?> guarded = hold.keepUntil(stage);
        return method.getReturnType().isInstance(guarded) ? guarded : result;
      }
      hold.check();
      return result;
    } finally {
      hold.exit();
    }
  }
}
