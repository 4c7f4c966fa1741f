package io.holdfast.spring.internal.registry;

import io.holdfast.locks.Locks;
import io.holdfast.locks.internal.namespace.Namespace;
import io.holdfast.spring.internal.method.LockName;
import java.time.Duration;
import java.util.concurrent.locks.Lock;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.springframework.integration.support.locks.ExpirableLockRegistry;
import org.springframework.integration.support.locks.RenewableLockRegistry;
import org.springframework.scheduling.TaskScheduler;

/**
 * A registry with the interfaces of Spring's JDBC and Redis registries, in Spring Integration 6 and
 * 7. Not final, so that Spring can proxy it. Thread-safe.
 */
public class MutexLockRegistry implements ExpirableLockRegistry, RenewableLockRegistry {
  private final Locks locks;
  private final Supplier<Namespace> namespace;
  private final Renewals renewals = new Renewals();

  public MutexLockRegistry(Locks locks, Supplier<Namespace> namespace) {
    this.locks = locks;
    this.namespace = namespace;
  }

  @Override
  public Lock obtain(Object key) {
    return lock(key).asProxy();
  }

  private RegistryLock lock(Object key) {
    String name = namespace.get().lockName(LockName.textOf(key, "the lock key"));
    return new RegistryLock(locks, name, renewals);
  }

  /** Has nothing to do, because an unused lock takes no memory. */
  @Override
  public void expireUnusedOlderThan(long age) {}

  @Override
  public void renewLock(Object key) {
    lock(key).renew(null);
  }

  /** Runs nothing on the scheduler, because the client's lease already renews every hold. */
  @Override
  public void setRenewalTaskScheduler(@Nullable TaskScheduler renewing) {
    renewals.setAutomatic(renewing != null);
  }

  /** Implements the method that Spring Integration 7 adds. */
  public void renewLock(Object key, Duration ttl) {
    lock(key).renew(ttl);
  }
}
