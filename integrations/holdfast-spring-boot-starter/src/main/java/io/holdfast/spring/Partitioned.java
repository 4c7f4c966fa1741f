package io.holdfast.spring;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Calls a bean method repeatedly for each partition that this instance owns. The instances of the
 * application share the partitions evenly, and a partition moves between calls.
 *
 * <p>The method's only parameter receives the partition, as a {@code String} or another type that
 * Spring converts to and from text, such as {@code long} or {@code UUID}. It returns {@code true}
 * to be called again immediately, or {@code false} if there was nothing to do. A {@code void}
 * method pauses after every call.
 *
 * <p>{@link CurrentToken} has the token of the ownership. A transaction fails with {@link
 * io.holdfast.locks.LockLostException} instead of committing if the partition is known to be lost.
 *
 * @see io.holdfast.election.PartitionSet#repeat(java.time.Duration,
 *     io.holdfast.election.RepeatedTask)
 */
@Documented
@Retention(RetentionPolicy.RUNTIME)
@Target({ElementType.METHOD, ElementType.ANNOTATION_TYPE})
public @interface Partitioned {
  /** {@return the name of the set, which no other method of the application may use} */
  String set();

  /**
   * {@return a SpEL expression for the current partitions, as a collection or an array} It can call
   * this bean, as in {@code "tenants()"}, or another, as in {@code "@tenants.active()"}. If it
   * fails at start-up, so does the application. After a later failure, the last list stays in use.
   */
  String partitions();

  /** {@return whether to check the token in the method's transaction, before the method runs} */
  boolean fenced() default false;

  /** {@return how often {@link #partitions} is evaluated} */
  String refresh() default "10s";

  /** {@return the pause after a call that had nothing to do} */
  String idlePause() default "1s";

  /**
   * {@return how long a call may delay a move before it is interrupted} Defaults to the lease TTL.
   */
  String gracePeriod() default "";

  /**
   * {@return the maximum number of concurrent calls in this instance} The default leaves most of a
   * default connection pool to other work.
   */
  int maxConcurrentCalls() default 4;
}
