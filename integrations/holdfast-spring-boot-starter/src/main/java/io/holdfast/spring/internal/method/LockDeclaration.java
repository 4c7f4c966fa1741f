package io.holdfast.spring.internal.method;

import io.holdfast.kv.InvalidArgumentException;
import io.holdfast.kv.internal.logging.Log;
import io.holdfast.locks.Acquirable;
import io.holdfast.locks.Hold;
import io.holdfast.locks.Locks;
import io.holdfast.locks.Mutex;
import io.holdfast.locks.internal.hold.HoldTimes;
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
import java.util.function.UnaryOperator;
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
  private static final Log log = Log.of(LockDeclaration.class);
  private static final Duration ONE_ATTEMPT = Duration.ofMillis(1);

  static LockDeclaration of(Method method, ConfigurableBeanFactory beans) {
    LateResults.check(method);
    try {
      var lock =
          Objects.requireNonNull(
              AnnotatedElementUtils.findMergedAnnotation(method, DistributedLock.class));
      UnaryOperator<String> resolver = resolver(beans);
      var declared = withTimes(lock, new LockName(method, resolver.apply(lock.name())), resolver);
      declared.check(method);
      return declared;
    } catch (IllegalArgumentException | ExpressionException e) {
      throw new SetupException(
          "@DistributedLock on " + method + " is invalid: " + e.getMessage() + ".",
          "Correct the annotation, or the property that it refers to.");
    }
  }

  /** Throws if the annotation would be invalid with the placeholders that {@code resolver} has. */
  public static void checkSettings(
      Method method, DistributedLock lock, UnaryOperator<String> resolver) {
    withTimes(lock, new LockName(method, resolver.apply(lock.name())), resolver).checkHoldTimes();
  }

  /**
   * Returns this declaration with the times that its placeholders give now, unless they are
   * invalid. The name stays, because holders of the old and the new name would run together.
   */
  LockDeclaration current(ConfigurableBeanFactory beans) {
    if (!hasPlaceholder(annotation.timeout())
        && !hasPlaceholder(annotation.atLeast())
        && !hasPlaceholder(annotation.atMost())) {
      return this;
    }
    try {
      LockDeclaration now = withTimes(annotation, name, resolver(beans));
      now.checkHoldTimes();
      return now;
    } catch (IllegalArgumentException | ArithmeticException | InvalidArgumentException e) {
      // A bucket's values are checked beforehand, so this one has another source.
      log.debug(
          "Lock '{}' keeps its times, because the new ones are invalid", annotation.name(), e);
      return this;
    }
  }

  private static boolean hasPlaceholder(String text) {
    return text.contains("${");
  }

  private static UnaryOperator<String> resolver(ConfigurableBeanFactory beans) {
    return text -> Objects.requireNonNull(beans.resolveEmbeddedValue(text));
  }

  private static LockDeclaration withTimes(
      DistributedLock lock, LockName name, UnaryOperator<String> resolver) {
    Duration timeout = duration(lock.timeout(), resolver);
    return new LockDeclaration(
        lock,
        name,
        timeout.isZero() ? ONE_ATTEMPT : timeout,
        lock.atLeast().isEmpty() ? null : duration(lock.atLeast(), resolver),
        lock.atMost().isEmpty() ? null : duration(lock.atMost(), resolver));
  }

  private void checkHoldTimes() {
    String lock = annotation.name();
    HoldTimes times = atLeast == null ? HoldTimes.ANY : HoldTimes.ANY.atLeast(lock, atLeast);
    if (atMost != null) {
      var _ = times.atMost(lock, atMost);
    }
  }

  private static Duration duration(String text, UnaryOperator<String> resolver) {
    Duration time = DurationStyle.detectAndParse(resolver.apply(text));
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
