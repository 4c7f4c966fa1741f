package io.holdfast.spring;

import io.holdfast.kv.FencingToken;
import io.holdfast.locks.Hold;
import io.holdfast.spring.internal.hold.Call;
import io.holdfast.spring.internal.hold.Grant;
import io.holdfast.spring.internal.reactive.ContextCalls;
import io.holdfast.spring.internal.reactive.TransactionAdvice;
import reactor.core.publisher.Mono;

/**
 * {@link CurrentToken} and {@link CurrentTransaction} for Reactor. The results work on any thread
 * within the {@code Mono} of an annotated method, and in a pipeline that an annotated method, a job
 * or a partition's task builds on its own thread. Elsewhere they fail with {@link
 * IllegalStateException}.
 */
public final class ReactiveLocks {
  private ReactiveLocks() {}

  /** {@return the token of the innermost annotated method or job} */
  public static Mono<FencingToken> token() {
    return ContextCalls.require().map(call -> call.token);
  }

  /** {@return the hold of the innermost {@link DistributedLock} method} */
  public static Mono<Hold> hold() {
    return ContextCalls.require().map(Call::requireHold);
  }

  /**
   * {@return a step that fences the R2DBC transaction for the innermost annotated method or job}
   */
  public static Mono<Void> fence() {
    return ContextCalls.require()
        .filter(Call::hasGrant)
        .flatMap(call -> TransactionAdvice.fence(call.grant(), true));
  }

  /**
   * Fences the R2DBC transaction for a lock; see {@link CurrentTransaction#fence(Hold)}.
   *
   * @param hold a mutex or a write lock
   * @return a step to run before the transaction reads the data to be changed
   */
  public static Mono<Void> fence(Hold hold) {
    return Mono.defer(() -> TransactionAdvice.fence(Grant.of(hold), true));
  }
}
