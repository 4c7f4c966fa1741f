package io.holdfast.kv.internal;

import io.holdfast.kv.Bucket;
import io.holdfast.kv.IndeterminateException;
import io.holdfast.kv.Operation;
import io.holdfast.kv.OverloadedException;
import io.holdfast.kv.Transaction;
import io.holdfast.kv.UnavailableException;
import io.holdfast.kv.Waiting;
import io.holdfast.kv.time.Clock;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a client's write order (guarantee G51) for an <em>edit</em>, a call that reads before it
 * writes. Later writes wait until the edit has ended, except those of the lock protocol.
 * Thread-safe.
 */
public final class WriteTurns {
  private static final int MAX_WAITING = 10_000;

  private final Clock clock;
  private final Duration timeout;
  private final Queue<Call<?>> waiting = new ArrayDeque<>(); // guarded by this

  /** True from the start of an edit until all calls behind it have started. */
  private volatile boolean taken;

  /** Commits a transaction of an edit. */
  public interface Committer {
    CompletionStage<Transaction.Result> commit(Transaction transaction);
  }

  /** A bucket whose writes take turns. */
  public interface Store {
    /** Runs an edit in its turn. It must write only through the committer that it is given. */
    <T> CompletionStage<T> inTurn(Function<Committer, CompletionStage<T>> edit);
  }

  /**
   * Creates the turns of one client.
   *
   * @param timeout how long a call waits behind edits that the store does not answer
   */
  public WriteTurns(Clock clock, Duration timeout) {
    this.clock = clock;
    this.timeout = timeout;
  }

  /** Runs an edit in the write order of the bucket's client, if it has one. */
  public static <T> CompletionStage<T> inTurn(
      Bucket bucket, Function<Committer, CompletionStage<T>> edit) {
    return bucket instanceof Store store ? store.inTurn(edit) : edit.apply(bucket::commitAsync);
  }

  /** Sends a write as soon as all earlier edits have ended. */
  public <T> CompletionStage<T> write(
      List<Operation> operations, Supplier<CompletionStage<T>> send) {
    return taken && !LockWrites.isOfProtocol(operations) ? add(send, false) : send.get();
  }

  /** Starts an edit after all earlier calls, and holds later ones back until it has ended. */
  public <T> CompletionStage<T> edit(Supplier<CompletionStage<T>> steps) {
    // Like any dependent stage, the copy wraps a failure.
    return add(steps, true).copy();
  }

  private <T> CompletableFuture<T> add(Supplier<CompletionStage<T>> start, boolean edit) {
    var call = new Call<>(start, edit, clock.nanos());
    boolean first;
    synchronized (this) {
      if (waiting.size() == MAX_WAITING) {
        return CompletableFuture.failedFuture(
            new OverloadedException(
                "%s writes of this client wait for its edits of settings: wait for those, or combine them"
                    .formatted(MAX_WAITING)));
      }
      waiting.add(call);
      first = !taken;
      taken = true;
    }
    if (first) {
      advance();
    }
    return call.result;
  }

  /** Starts calls up to the next unfinished edit. Their callers may block, so they hear last. */
  private void advance() {
    var reports = new ArrayList<Runnable>();
    for (Call<?> call = next(); call != null; call = next()) {
      CompletableFuture<?> running = call.start();
      if (call.edit && !running.isDone()) {
        Call<?> edit = call;
        var _ = running.whenComplete((value, failure) -> ended(edit, failure));
        break;
      }
      reports.add(call::report);
    }
    reports.forEach(Runnable::run);
  }

  private synchronized @Nullable Call<?> next() {
    Call<?> call = waiting.poll();
    taken = call != null;
    return call;
  }

  private void ended(Call<?> edit, @Nullable Throwable failure) {
    Throwable cause = failure == null ? null : Waiting.causeOf(failure);
    // In an outage, a call would otherwise wait for one timeout for each edit before it.
    List<Call<?>> overdue =
        cause instanceof UnavailableException || cause instanceof IndeterminateException
            ? removeOverdue()
            : List.of();
    advance();
    edit.report();
    for (Call<?> call : overdue) {
      call.result.completeExceptionally(
          new UnavailableException(
              "a write was not sent, because the store did not answer an earlier edit of settings: try again"));
    }
  }

  private synchronized List<Call<?>> removeOverdue() {
    long now = clock.nanos();
    var overdue = new ArrayList<Call<?>>();
    while (!waiting.isEmpty() && now - waiting.element().sinceNanos >= timeout.toNanos()) {
      overdue.add(waiting.remove());
    }
    return overdue;
  }

  private static final class Call<T> {
    final CompletableFuture<T> result = new CompletableFuture<>();
    final boolean edit;
    final long sinceNanos;
    private final CompletableFuture<Void> turn = new CompletableFuture<>();
    private final CompletableFuture<T> running;

    Call(Supplier<CompletionStage<T>> start, boolean edit, long sinceNanos) {
      this.edit = edit;
      this.sinceNanos = sinceNanos;
      this.running = turn.thenCompose(_ -> start.get());
    }

    CompletableFuture<T> start() {
      turn.complete(null);
      return running;
    }

    void report() {
      var _ =
          running.whenComplete((value, failure) -> {
            if (failure == null) {
              result.complete(value);
            } else {
              result.completeExceptionally(Waiting.causeOf(failure));
            }
          });
    }
  }
}
