package io.holdfast.spring.internal.method;

import io.holdfast.locks.Acquirable;
import io.holdfast.locks.Hold;
import io.holdfast.locks.Locks;
import io.holdfast.locks.Mutex;
import io.holdfast.spring.DistributedLock;
import io.holdfast.spring.DistributedLock.Mode;
import io.holdfast.spring.internal.hold.Libraries;
import io.holdfast.spring.internal.store.SetupException;
import java.lang.reflect.Method;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.config.ConfigurableBeanFactory;
import org.springframework.boot.convert.DurationStyle;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.expression.ExpressionException;
import org.springframework.scheduling.annotation.Async;
import org.springframework.util.Assert;

/** A checked {@link DistributedLock} annotation. Immutable. */
public record LockDeclaration(
    DistributedLock annotation,
    LockName name,
    Duration timeout,
    @Nullable Duration atLeast,
    @Nullable Duration atMost) {
  private static final Duration ONE_ATTEMPT = Duration.ofMillis(1);

  static LockDeclaration of(Method method, ConfigurableBeanFactory beans) {
    LateResults.check(method);
    try {
      var lock =
          Objects.requireNonNull(
              AnnotatedElementUtils.findMergedAnnotation(method, DistributedLock.class));
      Duration timeout = duration(lock.timeout(), beans);
      var declared =
          new LockDeclaration(
              lock,
              new LockName(method, Objects.requireNonNull(beans.resolveEmbeddedValue(lock.name()))),
              timeout.isZero() ? ONE_ATTEMPT : timeout,
              lock.atLeast().isEmpty() ? null : duration(lock.atLeast(), beans),
              lock.atMost().isEmpty() ? null : duration(lock.atMost(), beans));
      declared.check(method);
      return declared;
    } catch (IllegalArgumentException | ExpressionException e) {
      throw new SetupException(
          "@DistributedLock on " + method + " is invalid: " + e.getMessage() + ".",
          "Correct the annotation.");
    }
  }

  private static Duration duration(String text, ConfigurableBeanFactory beans) {
    Duration time = DurationStyle.detectAndParse(beans.resolveEmbeddedValue(text));
    Assert.isTrue(!time.isNegative(), "the duration " + text + " is negative");
    return time;
  }

  private void check(Method method) {
    Assert.isTrue(
        mode() == Mode.PERMIT ? annotation.permits() > 0 : annotation.permits() == 0,
        "mode = PERMIT and a positive number of permits go together");
    Assert.isTrue(
        mode() == Mode.MUTEX || (atLeast == null && atMost == null),
        "atLeast and atMost need mode = MUTEX");
    Assert.isTrue(
        !skips() || method.getReturnType() == void.class,
        "a skipped call has no result, so the method must be void");
    Class<?> result = method.getReturnType();
    boolean hasOwnThread = hasOwnThread(method);
    if (annotation.async()) {
      Assert.isTrue(
          result == CompletionStage.class
              || result == CompletableFuture.class
              || Libraries.isMono(result),
          "async needs a method that returns a CompletionStage or CompletableFuture");
      Assert.isTrue(!hasOwnThread, "async would move an @Async method off its executor");
    }
    if (annotation.fenced()) {
      Assert.isTrue(
          mode() == Mode.MUTEX || mode() == Mode.WRITE,
          "fenced needs mode = MUTEX or WRITE, because concurrent holders would reject each other");
      Assert.isTrue(
          hasOwnThread || !CompletionStage.class.isAssignableFrom(result),
          "the method's transaction would end before its stage does; instead of fenced, pass"
              + " CurrentToken.hold() to CurrentTransaction.fence in the stage's own transaction");
    }
  }

  public static boolean hasOwnThread(Method method) {
    return AnnotatedElementUtils.hasAnnotation(method, Async.class)
        || AnnotatedElementUtils.hasAnnotation(method.getDeclaringClass(), Async.class);
  }

  Mode mode() {
    return annotation.mode();
  }

  boolean skips() {
    return annotation.ifBusy() == DistributedLock.IfBusy.SKIP;
  }

  /** Blocks for the lock. Returns empty if the call is to be skipped. */
  Optional<? extends Hold> acquire(Locks locks, String lock) throws InterruptedException {
    if (mode() == Mode.MUTEX) {
      Mutex mutex = mutex(locks, lock);
      return skips() ? mutex.tryAcquire() : Optional.of(mutex.acquire(timeout));
    }
    Acquirable shared = shared(locks, lock);
    return skips() ? shared.tryAcquire() : Optional.of(shared.acquire(timeout));
  }

  CompletableFuture<? extends Hold> acquireAsync(Locks locks, String lock) {
    return mode() == Mode.MUTEX
        ? mutex(locks, lock).acquireAsync(timeout)
        : shared(locks, lock).acquireAsync(timeout);
  }

  private Mutex mutex(Locks locks, String lock) {
    Mutex mutex = atLeast == null ? locks.mutex(lock) : locks.mutex(lock).atLeast(atLeast);
    return atMost == null ? mutex : mutex.atMost(atMost);
  }

  private Acquirable shared(Locks locks, String lock) {
    if (mode() == Mode.PERMIT) {
      return locks.semaphore(lock, annotation.permits()).allowingOtherSizes();
    }
    var both = locks.readWriteLock(lock);
    return mode() == Mode.READ ? both.readLock() : both.writeLock();
  }
}
