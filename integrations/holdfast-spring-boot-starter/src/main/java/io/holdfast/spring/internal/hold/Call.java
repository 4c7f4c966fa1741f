package io.holdfast.spring.internal.hold;

import io.holdfast.kv.FencingToken;
import io.holdfast.kv.Waiting;
import io.holdfast.kv.internal.Futures;
import io.holdfast.kv.internal.logging.Log;
import io.holdfast.locks.Hold;
import io.holdfast.locks.LockLostException;
import io.holdfast.locks.LockLostException.Outcome;
import io.holdfast.locks.internal.hold.HeldLock;
import io.holdfast.locks.internal.hold.HoldWork;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BiConsumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A call that runs under a grant, linked to the calls around it. A thread or Reactor's context
 * carries the innermost. Thread-safe.
 */
public final class Call {
  private static final Log log = Log.of(Call.class);

  public final FencingToken token;
  public final boolean fenced;

  /** The queue of the concurrent calls that are nested in this one. */
  final Turns turns = new Turns();

  private final @Nullable Call outer;
  private final @Nullable Grant grant;
  private final @Nullable Method method;
  private final List<GuardedTransaction> callers;
  private volatile @Nullable GuardedTransaction transaction;
  private volatile boolean abandoned;
  private volatile boolean newLock;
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
    this.token = grant.token;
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
    return outwards(innermost).filter(Call::hasGrant).toList();
  }

  private static Stream<Call> outwards(@Nullable Call innermost) {
    return Stream.iterate(innermost, Objects::nonNull, call -> call.outer);
  }

  /** Returns the innermost call that holds a lock, or one that includes it. */
  public static @Nullable Call holding(@Nullable Call innermost, Grant.Key key) {
    for (Call call : chain(innermost)) {
      if (key.equals(call.grant().key) || key.stronger().equals(call.grant().key)) {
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
    for (Call call : chain(this)) {
      if (call.grant().hold != null) {
        return call.grant().hold;
      }
    }
    throw new IllegalStateException(
        "this code is not running in a @DistributedLock method: call the method from another bean");
  }

  public boolean hasGrant() {
    return grant != null;
  }

  public Grant grant() {
    return Objects.requireNonNull(grant);
  }

  @Nullable Hold hold() {
    return grant == null ? null : grant.hold;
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

  /** Records that this call has acquired an exclusive lock that its callers did not have. */
  public void tookLock() {
    newLock = true;
  }

  /**
   * Returns the transactions among {@code active} that may read from before the lock, which nothing
   * else would notice. A fence makes its own check.
   */
  public List<GuardedTransaction> olderThanLock(List<GuardedTransaction> active) {
    if (!newLock || fenced || active.isEmpty() || !callers.contains(active.get(0))) {
      return List.of();
    }
    return active.stream()
        .filter(each -> !(hold() instanceof HeldLock own && own.deferred().isKeptBy(each)))
        .toList();
  }

  /** Records that the caller has left, and returns whether cancelling would roll the work back. */
  public boolean abandon() {
    abandoned = true;
    return transaction != null;
  }

  public boolean isAbandoned() {
    return abandoned;
  }

  /** Returns the loss to report for a method that has returned, unless the fence protected it. */
  public @Nullable LockLostException lossAfterSuccess() {
    if (!grant().isLost() || (fenced && hasOwnTransaction())) {
      return null;
    }
    if (callers.isEmpty() || hasOwnTransaction()) {
      return grant().lost(Outcome.COMMITTED);
    }
    // The caller's transaction cannot commit now, but the work may have written outside it.
    boolean stage =
        method != null && CompletionStage.class.isAssignableFrom(method.getReturnType());
    return grant().lost(stage || transaction == null ? Outcome.UNKNOWN : Outcome.NOT_COMMITTED);
  }

  /**
   * Exits the grant when asynchronous work ends. The returned future completes afterwards, and
   * ending it earlier does not affect the work.
   */
  public CompletableFuture<@Nullable Object> exitAfter(CompletionStage<?> work) {
    CompletionStage<?> ending = Futures.printable(work);
    var result = new CompletableFuture<@Nullable Object>();
    var ended = new CompletableFuture<Void>();
    workEnded = ended;
    Optional<HoldWork> guarded = Optional.ofNullable(hold()).map(HoldWork::of);
    guarded.ifPresent(HoldWork::continueAsStage);
    var certain = ending.handle((value, error) -> grant().whenCertain()).thenCompose(each -> each);
    BiConsumer<@Nullable Object, @Nullable Throwable> exit =
        (value, error) -> {
          guarded.ifPresent(each -> each.stageEnded(error));
          ended.complete(null);
          Throwable failure = error == null ? lossAfterSuccess() : explain(Waiting.causeOf(error));
          // A rejected release is retried until the lease ends, and does not undo the work.
          Futures.whenDone(grant().exitAsync(), () -> Futures.settle(result, value, failure));
        };
    var _ = certain.thenCompose(known -> ending).whenComplete(exit);
    return result;
  }

  /** Returns a future that is complete unless the work of {@link #exitAfter} is running. */
  public CompletableFuture<Void> workEnded() {
    return workEnded;
  }

  /** Calls {@link #exitAfter}, and cancels the work at a loss, unless it may have committed. */
  public CompletableFuture<@Nullable Object> exitAfterOrCancel(CompletionStage<?> work) {
    Hold hold = hold();
    if (hold != null) {
      hold.onLost(reason -> cancel(work));
    }
    return exitAfter(work);
  }

  private void cancel(CompletionStage<?> work) {
    try {
      if (!grant().reachedCommit) {
        work.toCompletableFuture().cancel(true);
      }
    } catch (UnsupportedOperationException notCancellable) {
      log.debug("The work of a lost lock cannot be cancelled", notCancellable);
    }
  }

  private Throwable explain(Throwable thrown) {
    if (!grant().isLost() || thrown instanceof LockLostException) {
      return thrown;
    }
    boolean rolledBack = grant().guardsTransaction && !grant().reachedCommit;
    var lost = grant().lost(rolledBack ? Outcome.NOT_COMMITTED : Outcome.UNKNOWN);
    if (!(thrown instanceof CancellationException)) {
      lost.addSuppressed(thrown);
    }
    return lost;
  }
}
