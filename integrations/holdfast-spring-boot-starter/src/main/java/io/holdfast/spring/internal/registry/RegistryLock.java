package io.holdfast.spring.internal.registry;

import io.holdfast.kv.Waiting;
import io.holdfast.kv.internal.Durations;
import io.holdfast.locks.Hold;
import io.holdfast.locks.HoldState;
import io.holdfast.locks.LockLostException;
import io.holdfast.locks.LockOwnershipException;
import io.holdfast.locks.Locks;
import io.holdfast.locks.Mutex;
import io.holdfast.locks.ThreadOwnedLock;
import io.holdfast.locks.internal.hold.HeldLock;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Lock;
import org.jspecify.annotations.Nullable;
import org.springframework.util.ClassUtils;

/**
 * The lock of one registry key. It is a proxy, because the interface {@code DistributedLock} exists
 * only in Spring Integration 7. Locks of one key are equal.
 */
record RegistryLock(Locks locks, String name, Renewals renewals) implements InvocationHandler {
  private static final ClassLoader LOADER = RegistryLock.class.getClassLoader();
  private static final Class<?>[] INTERFACES = interfaces();

  /** The greatest maximum hold time of a mutex. */
  private static final Duration MAX_TTL = Duration.ofDays(365);

  private static Class<?>[] interfaces() {
    String distributed = "org.springframework.integration.support.locks.DistributedLock";
    return ClassUtils.isPresent(distributed, LOADER)
        ? new Class<?>[] {ThreadOwnedLock.class, ClassUtils.resolveClassName(distributed, LOADER)}
        : new Class<?>[] {ThreadOwnedLock.class};
  }

  Lock asProxy() {
    return (Lock) Proxy.newProxyInstance(LOADER, INTERFACES, this);
  }

  @Override
  public @Nullable Object invoke(Object proxy, Method method, Object[] arguments) throws Throwable {
    return switch (method.getName()) {
      case "equals" -> isProxyOfThis(arguments[0]);
      case "hashCode" -> name.hashCode();
      case "lock", "lockInterruptibly", "tryLock" -> acquire(method, arguments);
      default -> call(method, arguments);
    };
  }

  private boolean isProxyOfThis(@Nullable Object other) {
    return other != null
        && Proxy.isProxyClass(other.getClass())
        && equals(Proxy.getInvocationHandler(other));
  }

  private @Nullable Object acquire(Method method, Object[] arguments) throws Throwable {
    Object result = call(method, arguments);
    if (!Boolean.FALSE.equals(result)) {
      renewals.add(locks.mutex(name).asLock().currentHold());
    }
    return result;
  }

  @SuppressWarnings("LockNotBeforeTry") // The caller unlocks.
  private @Nullable Object call(Method method, Object[] arguments) throws Throwable {
    if (method.getDeclaringClass().isAssignableFrom(ThreadOwnedLock.class)) {
      try {
        return method.invoke(locks.mutex(name).asLock(), arguments);
      } catch (InvocationTargetException thrown) {
        throw thrown.getTargetException();
      }
    }
    // What is left is lock(ttl) and tryLock(waitTime, ttl).
    Duration ttl = (Duration) arguments[arguments.length - 1];
    Mutex mutex = locks.mutex(name);
    Lock limited = (renewals.isAutomatic() ? mutex : mutex.atMost(inRange(ttl))).asLock();
    if (arguments.length == 1) {
      limited.lock();
      return null;
    }
    return limited.tryLock(
        TimeUnit.NANOSECONDS.convert((Duration) arguments[0]), TimeUnit.NANOSECONDS);
  }

  private static Duration inRange(Duration ttl) {
    return Durations.min(ttl, MAX_TTL);
  }

  /**
   * Checks that any thread of this process holds the lock, and restarts its TTL.
   *
   * @param ttl the new TTL, or null for the one that the hold has, if any
   */
  void renew(@Nullable Duration ttl) {
    Hold hold = renewals.hold(name).orElseGet(locks.mutex(name).asLock()::currentHold);
    if (hold instanceof HeldLock own && (own.maximum() != null || !renewals.isAutomatic())) {
      Duration next = ttl == null ? own.maximum() : inRange(ttl);
      if (next != null) {
        restart(own, next);
      }
    }
    HoldState state = hold.state();
    if (state instanceof HoldState.Lost lost) {
      throw new LockOwnershipException(name, hold.token(), lost.reason());
    } else if (state instanceof HoldState.Released) {
      throw new LockOwnershipException(name);
    }
  }

  private static void restart(HeldLock hold, Duration ttl) {
    try {
      Waiting.on(hold.restartMaximumAsync(ttl));
    } catch (InterruptedException e) {
      // The restart sends no request, and completes without this thread.
      Thread.currentThread().interrupt();
    } catch (LockLostException ended) {
      // The caller reports the state of the hold.
    }
  }
}
