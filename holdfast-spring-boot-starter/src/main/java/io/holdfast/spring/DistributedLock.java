package io.holdfast.spring;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Runs a bean method while holding a {@link io.holdfast.locks.Mutex}. {@link CurrentToken} has its
 * fencing token.
 *
 * <p>The lock is acquired before the method's transaction begins. It is released when the method
 * has returned, a transaction of its caller has ended, and a {@link
 * java.util.concurrent.CompletionStage} that it returned has completed. It is reentrant on one
 * thread. As with {@code @Transactional}, a call on {@code this} is not intercepted.
 *
 * <p>A call throws {@link io.holdfast.locks.LockTimeoutException} if the lock is not granted in
 * time, and {@link io.holdfast.locks.LockLostException} if it was lost while the method ran.
 */
@Documented
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.METHOD)
public @interface DistributedLock {
  /**
   * {@return the lock name, with optional property placeholders and expressions over the arguments,
   * as in {@code "order:#{#id}"}}
   */
  String name();

  /** {@return how long to wait, such as {@code "5s"} or a placeholder; {@code "0"} tries once} */
  String timeout() default "30s";
}
