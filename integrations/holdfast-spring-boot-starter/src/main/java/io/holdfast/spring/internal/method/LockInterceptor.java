package io.holdfast.spring.internal.method;

import io.holdfast.kv.UnavailableException;
import io.holdfast.locks.Hold;
import io.holdfast.locks.LockTimeoutException;
import io.holdfast.locks.Locks;
import io.holdfast.spring.DistributedLock;
import io.micrometer.observation.Observation;
import io.micrometer.observation.ObservationRegistry;
import java.lang.reflect.Method;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import org.aopalliance.intercept.MethodInterceptor;
import org.aopalliance.intercept.MethodInvocation;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.ProxyMethodInvocation;
import org.springframework.aop.support.AopUtils;
import org.springframework.beans.factory.config.ConfigurableBeanFactory;
import org.springframework.util.ClassUtils;
import org.springframework.util.function.SingletonSupplier;

/** Implements {@link DistributedLock}. Thread-safe. */
final class LockInterceptor implements MethodInterceptor {
  static final boolean TRANSACTIONS =
      ClassUtils.isPresent(
          "org.springframework.transaction.support.TransactionSynchronization",
          LockInterceptor.class.getClassLoader());

  private final ConfigurableBeanFactory beans;
  private final ActiveHolds active;
  private final SingletonSupplier<Locks> locks;
  private final SingletonSupplier<ObservationRegistry> observations;
  private final Map<Method, LockDeclaration> declarations = new ConcurrentHashMap<>();
  private final ReentrantHolds holds = new ReentrantHolds();
  private final LoadedEntities entities = new LoadedEntities();

  LockInterceptor(ConfigurableBeanFactory beans, ActiveHolds active) {
    this.beans = beans;
    this.active = active;
    this.locks = SingletonSupplier.of(() -> beans.getBean(Locks.class));
    this.observations =
        SingletonSupplier.of(
            () ->
                beans
                    .getBeanProvider(ObservationRegistry.class)
                    .getIfUnique(() -> ObservationRegistry.NOOP));
  }

  /** Parses a method's annotation once. Called at start-up, so that a mistake fails early. */
  LockDeclaration prepare(Method method) {
    return declarations.computeIfAbsent(method, key -> LockDeclaration.of(key, beans));
  }

  private static Method methodOf(MethodInvocation call) {
    return AopUtils.getMostSpecificMethod(
        call.getMethod(), AopUtils.getTargetClass(Objects.requireNonNull(call.getThis())));
  }

  @Override
  public @Nullable Object invoke(MethodInvocation call) throws Throwable {
    Method method = methodOf(call);
    LockDeclaration declared = prepare(method);
    String name = declared.name().evaluate(call, beans);
    Class<?> type = method.getReturnType();
    if (MonoCalls.isMono(type)) {
      return MonoCalls.Deferred.of(toStage -> invokeAsync(call, declared, name, toStage));
    }
    var hold = holds.reenter(declared.mode(), name);
    if (hold == null) {
      // A caller's transaction is bound to this thread.
      if (declared.annotation().async() && !(TRANSACTIONS && TransactionHold.isActive())) {
        return invokeAsync(call, declared, name, result -> cast((CompletionStage<?>) result));
      }
      if (TRANSACTIONS) {
        entities.warnIfAny(method);
      }
      Optional<? extends Hold> granted = acquire(declared, name);
      if (granted.isEmpty()) {
        return null;
      }
      hold = holds.enter(declared.mode(), name, granted.get(), true);
    }
    try {
      hold.check();
      if (TRANSACTIONS) {
        TransactionHold.joinIfActive(hold);
      }
      Object result = TokenScope.proceed(call, hold.handle().token(), hold.handle());
      if (result instanceof CompletionStage<?> stage) {
        CompletableFuture<?> guarded = hold.keepUntil(stage);
        return type.isInstance(guarded) ? guarded : result;
      }
      hold.check();
      return result;
    } finally {
      hold.exit();
    }
  }

  @SuppressWarnings("unchecked") // The stage is only read.
  private static CompletionStage<Object> cast(CompletionStage<?> stage) {
    return (CompletionStage<Object>) stage;
  }

  /** Runs directly around the method: inside its transaction, and once for each retry. */
  @Nullable Object invokeInside(MethodInvocation call) throws Throwable {
    List<Hold> held = TokenScope.holds();
    // Reactive advice may call the method later, on another thread.
    if (!held.isEmpty()) {
      Hold hold = held.get(0);
      TokenScope.check(hold);
      if (prepare(methodOf(call)).annotation().fenced()) {
        TransactionFence.admit(hold);
        // A paused predecessor may have kept the fence's row locked for longer than the lease.
        TokenScope.check(hold);
      }
    } else if (prepare(methodOf(call)).annotation().fenced()) {
      throw new IllegalStateException(
          "cannot fence "
              + call.getMethod()
              + ": other advice moved it off the thread of its lock");
    }
    return call.proceed();
  }

  private Optional<? extends Hold> acquire(LockDeclaration declared, String name) {
    Observation wait = observe(declared);
    try {
      Optional<? extends Hold> granted = declared.acquire(locks.obtain(), name);
      granted.ifPresent(active::add);
      wait.lowCardinalityKeyValue("outcome", granted.isPresent() ? "granted" : "busy");
      return granted;
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new UnavailableException("interrupted while waiting for lock '" + name + "'", e);
    } catch (RuntimeException e) {
      failed(wait, e);
      throw e;
    } finally {
      wait.stop();
    }
  }

  private CompletableFuture<Object> invokeAsync(
      MethodInvocation call,
      LockDeclaration declared,
      String name,
      Function<Object, CompletionStage<Object>> toStage) {
    MethodInvocation copy = ((ProxyMethodInvocation) call).invocableClone();
    Observation wait = observe(declared);
    var granted = new CompletableFuture<Hold>();
    var unusedStop =
        granted.whenComplete(
            (hold, failure) -> {
              if (failure == null) {
                wait.lowCardinalityKeyValue("outcome", "granted");
              } else {
                failed(wait, failure);
              }
              wait.stop();
            });
    CompletableFuture<Object> result =
        declared.whileHeldAsync(
            locks.obtain(),
            name,
            held -> {
              granted.complete(held);
              active.add(held);
              var hold = holds.enter(declared.mode(), name, held, false);
              try {
                Object work = TokenScope.proceed(copy, held.token(), held);
                return toStage.apply(Objects.requireNonNull(work, "the method returned null"));
              } catch (Throwable thrown) {
                return CompletableFuture.failedFuture(thrown);
              } finally {
                hold.exit();
              }
            });
    var unused = result.exceptionally(granted::completeExceptionally);
    return result;
  }

  private Observation observe(LockDeclaration declared) {
    return Observation.createNotStarted("holdfast.lock.wait", observations.obtain())
        .lowCardinalityKeyValue("name", declared.annotation().name())
        .lowCardinalityKeyValue("outcome", "failed")
        .start();
  }

  private static void failed(Observation wait, Throwable failure) {
    if (failure instanceof LockTimeoutException timeout && timeout.isBusy()) {
      wait.lowCardinalityKeyValue("outcome", "busy");
    }
    wait.error(failure);
  }
}
