package io.holdfast.locks.internal.session;

import io.holdfast.kv.Bucket;
import io.holdfast.kv.IndeterminateException;
import io.holdfast.kv.NotFoundException;
import io.holdfast.kv.StoreClosedException;
import io.holdfast.kv.Waiting;
import io.holdfast.kv.internal.Supervisor;
import io.holdfast.kv.time.Clock;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Sends the requests of a session, and tracks the unanswered ones. An error can swallow a reply on
 * its way, which then counts as an unknown outcome. Confined to the session's mailbox.
 */
final class SessionRequests {
  final StoreReachability reachability;

  private final Supervisor supervisor;
  private final Clock clock;
  private final Supplier<CompletionStage<Bucket>> open;
  private final Set<Request> unanswered = new LinkedHashSet<>();
  private @Nullable CompletableFuture<Bucket> bucket;

  SessionRequests(Supervisor supervisor, Supplier<CompletionStage<Bucket>> open) {
    this.supervisor = supervisor;
    this.clock = supervisor.scheduler().clock();
    this.open = open;
    this.reachability = new StoreReachability(clock);
  }

  /** One request, which ends once. */
  private final class Request {
    final long sentNanos = clock.nanos();
    private final Consumer<Throwable> onError;

    Request(Consumer<Throwable> onError) {
      this.onError = onError;
    }

    <T> void succeed(T value, Consumer<T> onValue) {
      if (unanswered.remove(this)) {
        reachability.onReply();
        onValue.accept(value);
      }
    }

    void fail(Throwable error) {
      if (unanswered.remove(this)) {
        onError.accept(recordFailure(error));
      }
    }

    void abandon() {
      fail(new IndeterminateException("the store's reply was lost inside this process"));
    }
  }

  /** Sends a request, and handles its reply through {@code lane}. */
  <T> void send(
      Executor lane,
      Function<Bucket, CompletionStage<T>> request,
      Consumer<T> onValue,
      Consumer<Throwable> onError) {
    reachability.onRequest();
    var sent = new Request(onError);
    unanswered.add(sent);
    CompletionStage<T> answer;
    try {
      if (bucket == null) {
        bucket = open.get().toCompletableFuture();
      }
      Bucket opened = openBucket();
      answer = opened == null ? bucket.thenCompose(request) : request.apply(opened);
    } catch (RuntimeException refused) {
      answer = CompletableFuture.failedStage(refused);
    }
    var _ =
        answer.whenComplete((value, error) -> {
          try {
            lane.execute(
                error == null ? () -> sent.succeed(value, onValue) : () -> sent.fail(error));
          } catch (Error e) {
            supervisor.failed(e);
          }
        });
  }

  /** Returns the bucket if a request has opened it, or null. */
  @Nullable Bucket openBucket() {
    return bucket != null && bucket.isDone() && !bucket.isCompletedExceptionally()
        ? bucket.join()
        : null;
  }

  private Throwable recordFailure(Throwable error) {
    Throwable cause = Waiting.causeOf(error);
    if (cause instanceof VirtualMachineError fatal) {
      // A stage on the way has failed, so the request may have been applied.
      cause = new IndeterminateException("a request was interrupted by " + fatal, fatal);
    }
    if (Session.isRetryable(cause) || cause instanceof StoreClosedException) {
      reachability.onFailure(cause);
    } else {
      reachability.onReply();
    }
    if (cause instanceof NotFoundException
        || (bucket != null && bucket.isCompletedExceptionally())) {
      bucket = null;
    }
    return cause;
  }

  /** Forgets the bucket after an error, and returns a task that abandons the present requests. */
  Runnable reset() {
    return abandoning(List.copyOf(unanswered));
  }

  /** Abandons the requests whose replies cannot come any more. */
  void check() {
    long oldest = clock.nanos() - Supervisor.REPLY_TIMEOUT.toNanos();
    var overdue = unanswered.stream().takeWhile(each -> each.sentNanos - oldest < 0).toList();
    if (!overdue.isEmpty()) {
      supervisor.mailbox().execute(abandoning(overdue));
    }
  }

  private Runnable abandoning(List<Request> lost) {
    bucket = null;
    return () -> lost.forEach(Request::abandon);
  }
}
