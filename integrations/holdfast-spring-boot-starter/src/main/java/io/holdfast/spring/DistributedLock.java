package io.holdfast.spring;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.springframework.core.annotation.AliasFor;

/**
 * Runs a bean method while holding a lock. {@link CurrentToken} has its fencing token and its hold.
 * May be used as a meta-annotation.
 *
 * <pre><code>
 * class Invoices {
 *   &#64;DistributedLock("invoice:#{#id}")
 *   public void settle(long id) {
 *     pay(id, CurrentToken.get());
 *   }
 * }
 * </code></pre>
 *
 * <h2>When the lock is held</h2>
 *
 * <p>The lock is acquired before the method's transaction begins, and before Spring's retry and
 * method security interceptors run. It causes no flush. Entities that Hibernate loaded before the
 * lock are read again, and MyBatis's session cache is cleared. On MySQL and MariaDB, a call is
 * refused if it would read an old snapshot of its caller's transaction. It is released when the
 * method has returned, the database transactions that are active in it have ended, and a {@link
 * java.util.concurrent.CompletionStage} or {@code Mono} that it returned has completed. As with
 * {@code @Transactional}, a call on {@code this} is not intercepted.
 *
 * <h2>Timeouts and lost locks</h2>
 *
 * <p>A call throws {@link io.holdfast.locks.LockTimeoutException} if the lock is not granted in
 * time, and {@link io.holdfast.locks.LockLostException} if it was lost while the method ran. A
 * transaction rolls back if the lock is known to be lost when it commits, and the exception's
 * {@code outcome} says whether the work was committed. A fenced method succeeds once its own
 * transaction has committed, even if the lock is lost at that moment.
 *
 * <h2>Lock names</h2>
 *
 * <p>An expression in the {@link #name} may refer to arguments and beans. It should yield a simple
 * value, such as an order ID. The call fails if the expression's result is null, a set or a map, or
 * if it includes an object that does not override {@code toString}. A list names one lock, not one
 * per element.
 *
 * <h2>Nested calls</h2>
 *
 * <p>Nested calls on one thread, or in one {@code Mono}, share the lock and run one at a time. A
 * nested call through {@code Locks} or {@code LockRegistry} cannot share it.
 *
 * <h2>Asynchronous methods</h2>
 *
 * <p>A method that returns a {@code Mono} is always {@link #async}, and each subscription acquires
 * the lock. Such a method, or one with {@code async = true}, normally starts on one of Holdfast's
 * threads, without the caller's thread-local values, such as the security context. An {@code async}
 * method stays on the caller's thread if the caller has a transaction or already holds the lock.
 *
 * <p>A {@code Mono} or a {@code CompletionStage} that has started runs to its end under the lock,
 * even if its caller cancels it, so give one that may never end an {@link #atMost}. The transaction
 * of a cancelled {@code Mono} then rolls back. The exception is a {@code Mono} that is cancelled
 * inside its caller's transaction, as by a {@code timeout} there: it is stopped at once. Losing the
 * lock cancels a {@code Mono} or an {@code async} stage that has not begun to commit.
 *
 * <h2>Shutdown</h2>
 *
 * <p>Locks stay usable while beans are destroyed, except for refresh-scoped beans and those that a
 * servlet filter needs, which Spring destroys later. Inject the latter with {@code @Lazy}.
 */
@Documented
@Retention(RetentionPolicy.RUNTIME)
@Target({ElementType.METHOD, ElementType.ANNOTATION_TYPE})
public @interface DistributedLock {
  /** {@return an alias for {@link #name}} */
  @AliasFor("name")
  String value() default "";

  /**
   * {@return the lock name, with optional property placeholders and expressions over the arguments,
   * as in {@code "order:#{#id}"}} Its placeholders are resolved at start-up, and those of the times
   * at each call.
   */
  @AliasFor("value")
  String name() default "";

  /** {@return how long to wait, such as {@code "5s"} or a placeholder; {@code "0"} tries once} */
  String timeout() default "30s";

  /**
   * {@return whether to check the token in the method's transaction, before the method runs; see
   * {@link io.holdfast.locks.fencing.FenceTable}}
   */
  boolean fenced() default false;

  /**
   * {@return whether a method that returns a {@code CompletionStage} or {@code CompletableFuture}
   * waits for the lock without blocking its caller} It then runs on another thread, without the
   * caller's thread-locals. Cancelling its result withdraws a waiting call, but does not end one
   * that has started.
   */
  boolean async() default false;

  /** {@return the kind of lock} */
  Mode mode() default Mode.MUTEX;

  /** {@return the size of the semaphore, for {@link Mode#PERMIT}} */
  int permits() default 0;

  /** {@return what a call does if others have the lock} */
  IfBusy ifBusy() default IfBusy.WAIT;

  /** {@return how long a mutex stays taken even if the method returns sooner, such as "30s"} */
  String atLeast() default "";

  /** {@return the time after which a mutex is lost even if the method still runs} */
  String atMost() default "";

  /** The kinds of lock. Of one name, only {@link #READ} and {@link #WRITE} exclude each other. */
  enum Mode {
    /** A {@link io.holdfast.locks.Mutex}. */
    MUTEX,
    /** The shared side of a {@link io.holdfast.locks.ReadWriteLock}. */
    READ,
    /** The exclusive side of a {@link io.holdfast.locks.ReadWriteLock}. */
    WRITE,
    /** One permit of a {@link io.holdfast.locks.Semaphore}. */
    PERMIT
  }

  /** The responses to a busy lock. */
  enum IfBusy {
    /** Waits for the timeout. */
    WAIT,
    /** Returns at once without running the method, which must be {@code void}. */
    SKIP
  }
}
