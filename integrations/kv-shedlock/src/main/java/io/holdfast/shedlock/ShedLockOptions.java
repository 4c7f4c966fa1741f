package io.holdfast.shedlock;

import io.holdfast.locks.internal.namespace.Namespace;
import java.util.function.Supplier;

/** Immutable options of a {@link HoldfastLockProvider}. Start with {@link #DEFAULT}. */
public final class ShedLockOptions {
  /** No namespace, and the task of a lost process stays locked until {@code lockAtMostFor}. */
  public static final ShedLockOptions DEFAULT = new ShedLockOptions(() -> Namespace.NONE, false);

  private final Supplier<Namespace> namespace;
  private final boolean takeoverAfterLease;

  private ShedLockOptions(Supplier<Namespace> namespace, boolean takeoverAfterLease) {
    this.namespace = namespace;
    this.takeoverAfterLease = takeoverAfterLease;
  }

  /**
   * Keeps the task names apart from those of other applications. The lock of a task is the mutex
   * {@code namespace/name}, so all instances of the application must use the same namespace.
   *
   * @param name usually the application's name; empty for none
   * @return the updated options
   * @throws io.holdfast.kv.InvalidArgumentException unless the name has at most 64 letters, digits,
   *     spaces and the characters {@code _ . : -}
   */
  public ShedLockOptions namespace(String name) {
    var checked = new Namespace(name);
    return new ShedLockOptions(() -> checked, takeoverAfterLease);
  }

  /**
   * Like {@link #namespace(String)}, but requests the name for each task.
   *
   * @param name supplies the same name each time, or throws to refuse the task
   * @return the updated options
   */
  public ShedLockOptions namespace(Supplier<String> name) {
    return new ShedLockOptions(() -> new Namespace(name.get()), takeoverAfterLease);
  }

  /**
   * Frees a task's lock when the lease of its process expires, instead of at {@code lockAtMostFor}.
   * Another instance then takes over soon after a crash, but it can also start the task while a
   * disconnected or paused process still runs it. NATS before 2.11 requires this option.
   *
   * @return the updated options
   */
  public ShedLockOptions takeoverAfterLease() {
    return new ShedLockOptions(namespace, true);
  }

  String lockName(String task) {
    return namespace.get().lockName(task);
  }

  boolean isTakeoverAfterLease() {
    return takeoverAfterLease;
  }
}
