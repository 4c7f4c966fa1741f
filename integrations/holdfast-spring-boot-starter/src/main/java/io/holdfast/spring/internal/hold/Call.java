package io.holdfast.spring.internal.hold;

import io.holdfast.kv.FencingToken;
import io.holdfast.kv.Waiting;
import io.holdfast.locks.Hold;
import io.holdfast.locks.LockLostException;
import io.holdfast.locks.LockLostException.Outcome;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A call that runs under a grant, linked to the calls around it. A thread or Reactor's context
 * carries the innermost. Thread-safe.
 */
public final class Call {
  private static final Logger log = LoggerFactory.getLogger(Call.class);

  private final @Nullable Call outer;
  private final FencingToken token;
  private final @Nullable Grant grant;
  private final @Nullable Method method;
  private final boolean fenced;
  private final List<GuardedTransaction> callers;
  private final Turns turns = new Turns();
  private volatile @Nullable GuardedTransaction transaction;
  private volatile boolean abandoned;
  private volatile CompletableFuture<Void> workEnded = CompletableFuture.completedFuture(null);

  /**
   * Creates a call.
   *
   * @param callers the transactions that the method can join, innermost first
   */
  public Call(
      @Nullable Call outer,
      Grant grant,
      @Nullable Method method,
      boolean fenced,
      List<GuardedTransaction> callers) {
    this.outer = outer;
    this.token = grant.token();
    this.grant = grant;
    this.method = method;
    this.fenced = fenced;
    this.callers = callers;
    this.transaction = callers.isEmpty() ? null : callers.get(0);
  }

  /** Creates a call that has a token but no lock, for an application's tests. */
  public Call(@Nullable Call outer, FencingToken token) {
    this.outer = outer;
    this.token = token;
    this.grant = null;
    this.method = null;
    this.fenced = false;
    this.callers = List.of();
  }

  /** Returns a call and those around it that have a grant, innermost first. */
  public static List<Call> chain(@Nullable Call innermost) {
    var calls = new ArrayList<Call>();
    for (Call call = innermost; call != null; call = call.outer) {
      if (call.grant != null) {
        calls.add(call);
      }
    }
    return calls;
  }

  /** Returns the innermost call that holds a lock, or one that includes it. */
  public static @Nullable Call holding(@Nullable Call innermost, Grant.Key key) {
    for (Call call : chain(innermost)) {
      Grant.Key held = call.grant().key();
      if (key.equals(held) || key.stronger().equals(held)) {
        return call;
      }
    }
    return null;
  }

  /** Returns the calls for the annotations of the method that is being entered, outermost first. */
  public static List<Call> of(Method method, @Nullable Call innermost) {
    var calls = new ArrayList<Call>();
    for (Call call = innermost; call != null && method.equals(call.method); call = call.outer) {
      calls.add(0, call);
    }
    return calls;
  }

  /** Returns the innermost hold. A term and a job have none. */
  public Hold requireHold() {
    for (Call call = this; call != null; call = call.outer) {
      Hold hold = call.hold();
      if (hold != null) {
        return hold;
      }
    }
    throw new IllegalStateException(
        "this code is not running in a @DistributedLock method: call the method from another bean");
  }

  public boolean hasGrant() {
    return grant != null;
  }

  public FencingToken token() {
    return token;
  }

  public Grant grant() {
    return Objects.requireNonNull(grant);
  }

  @Nullable Hold hold() {
    return grant == null ? null : grant.hold();
  }

  public boolean isFenced() {
    return fenced;
  }

  /** Returns the queue of the concurrent calls that are nested in this one. */
  Turns turns() {
    return turns;
  }

  /** Records the transaction in which the method runs, and returns whether that is its own. */
  public boolean runsIn(@Nullable GuardedTransaction current) {
    transaction = current;
    return hasOwnTransaction();
  }

  /** Returns whether the method's transaction began with this call, and so has read nothing. */
  public boolean hasOwnTransaction() {
    return transaction != null && !callers.contains(transaction);
  }

  /** Records that the caller has left, and returns whether cancelling would roll the work back. */
  public boolean abandon() {
    abandoned = true;
    return transaction != null;
  }

  public boolean isAbandoned() {
    return abandoned;
  }

  /** Throws if the lock was lost while the method ran, unless the fence protected its commit. */
  public void checkAfterReturn() {
    if (!grant().isLost() || (fenced && hasOwnTransaction())) {
      return;
    }
    if (callers.isEmpty() || hasOwnTransaction()) {
      throw grant().lost(Outcome.COMMITTED);
    }
    // The caller's transaction cannot commit now, but the work may have written outside it.
    boolean stage =
        method != null && CompletionStage.class.isAssignableFrom(method.getReturnType());
    throw grant().lost(stage || transaction == null ? Outcome.UNKNOWN : Outcome.NOT_COMMITTED);
  }

  /**
   * Exits the grant when asynchronous work ends. The returned future completes afterwards, and
   * ending it earlier does not affect the work.
   */
  public CompletableFuture<@Nullable Object> exitAfter(CompletionStage<?> work) {
    var result = new CompletableFuture<@Nullable Object>();
    var ended = new CompletableFuture<Void>();
    workEnded = ended;
    var unused =
        work.handle((value, error) -> grant().whenCertain())
            .thenCompose(certain -> certain)
            .thenCompose(certain -> work)
            .whenComplete(
                (value, error) -> {
                  ended.complete(null);
                  Throwable failure =
                      error == null ? lossAfterSuccess() : explain(Waiting.causeOf(error));
                  // A rejected release is retried until the lease ends, and does not undo the work.
                  var unusedExit =
                      grant()
                          .exitAsync()
                          .whenComplete(
                              (released, rejection) -> {
                                if (failure == null) {
                                  result.complete(value);
                                } else {
                                  result.completeExceptionally(failure);
                                }
                              });
                });
    return result;
  }

  /** Returns a future that is complete unless the work of {@link #exitAfter} is running. */
  public CompletableFuture<Void> workEnded() {
    return workEnded;
  }

  /** Cancels work when its lock is lost. Work that may have committed reports its own result. */
  public void cancelOnLoss(CompletionStage<?> work) {
    Hold hold = hold();
    if (hold != null) {
      hold.onLost(
          reason -> {
            try {
              if (!grant().reachedCommit()) {
                work.toCompletableFuture().cancel(true);
              }
            } catch (UnsupportedOperationException notCancellable) {
              log.debug("The work of a lost lock cannot be cancelled", notCancellable);
            }
          });
    }
  }

  private @Nullable Throwable lossAfterSuccess() {
    try {
      checkAfterReturn();
      return null;
    } catch (LockLostException lost) {
      return lost;
    }
  }

  private Throwable explain(Throwable thrown) {
    if (!grant().isLost() || thrown instanceof LockLostException) {
      return thrown;
    }
    boolean rolledBack = grant().guardsTransaction() && !grant().reachedCommit();
    var lost = grant().lost(rolledBack ? Outcome.NOT_COMMITTED : Outcome.UNKNOWN);
    if (!(thrown instanceof CancellationException)) {
      lost.addSuppressed(thrown);
    }
    return lost;
  }
}
