package io.holdfast.spring;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Skips a bean method, typically a {@code @Scheduled} one, unless this instance leads its
 * application. The method returns {@code void}, or a {@code Mono}, which is empty on a follower.
 * {@link CurrentToken} has the epoch of the term.
 *
 * <p>An instance joins the election at start-up if it schedules such a method or listens for a
 * {@link LeadershipEvent}, and otherwise at its first call or subscription. The first call waits up
 * to 5 seconds for a leader, unless an {@code EventListener} method takes that event.
 *
 * <p>If the last call of a method with a fixed delay or rate was skipped, a new leader repeats it.
 *
 * <p>On shutdown, leadership passes on after running methods and their transactions have ended. A
 * transaction fails with {@link io.holdfast.locks.LockLostException} instead of committing if the
 * term is known to be lost.
 */
@Documented
@Retention(RetentionPolicy.RUNTIME)
@Target({ElementType.METHOD, ElementType.ANNOTATION_TYPE})
public @interface LeaderOnly {
  /**
   * {@return whether to check the epoch in the method's transaction, before the method runs} The
   * fenced methods of a leader share one row of the fence, and so run one at a time.
   */
  boolean fenced() default false;
}
