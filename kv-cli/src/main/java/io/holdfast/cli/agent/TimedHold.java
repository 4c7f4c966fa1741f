package io.holdfast.cli.agent;

import io.holdfast.cli.support.Fields;
import io.holdfast.kv.internal.text.DurationText;
import io.holdfast.kv.time.Scheduler;
import io.holdfast.locks.internal.hold.HeldLock;
import io.holdfast.net.server.internal.http.Answer;
import io.holdfast.net.server.internal.http.Exchange;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * One acquisition that its caller renews by ID. It ends when the caller releases it or stops
 * renewing, and otherwise never before the last deadline that was sent. Confined to the loop.
 */
final class TimedHold {
  /** A caller's deadline ends this fraction of its time early, so that it can stop its work. */
  private static final int MARGIN_DIVISOR = 10;

  private static final Duration MAX_DOUBT = Duration.ofSeconds(1);

  final Clients.Request request;

  private final String id;
  private final Duration atMost;
  private final Loop loop;
  private final Clients clients;

  /** Receives the reason for the end, or null if nothing was granted and the ID may be retried. */
  private final Consumer<@Nullable String> onEnd;

  private Clients.Attempt attempt;
  private @Nullable Exchange waiter;

  /** How long a retry wants to wait, or null if the attempt was made for the waiting request. */
  private @Nullable Duration retryWait;

  private long waiterArrivalNanos;
  private @Nullable Claim claim;
  private long grantNanos;
  private long expiryNanos;
  private Scheduler.Cancellation timer = () -> {};
  private boolean ended;

  /** Starts the acquisition. Call {@link #await} next. */
  TimedHold(
      String id,
      Clients.Request request,
      Duration wait,
      Duration atMost,
      Clients clients,
      Loop loop,
      Consumer<@Nullable String> onEnd) {
    this.id = id;
    this.request = request;
    this.atMost = atMost;
    this.clients = clients;
    this.loop = loop;
    this.onEnd = onEnd;
    this.attempt = start(wait);
  }

  private Clients.Attempt start(Duration wait) {
    Clients.Attempt started = clients.acquire(request, wait);
    var _ =
        started
            .result()
            .whenCompleteAsync(
                (result, error) -> completed(error == null ? result.orElse(null) : null, error),
                loop);
    return started;
  }

  boolean isGranted() {
    return claim != null;
  }

  /** Answers a retry with the same hold, or lets it take over the place in the queue. */
  void retry(Exchange exchange, Duration wait) {
    if (claim != null) {
      renew(exchange);
      return;
    }
    answer(Responses.error(409, "a later request with the id '" + id + "' has replaced this one"));
    await(exchange, wait);
    if (request.kind() != Kind.GROUP) {
      retryWait = wait;
      timer.cancel();
      timer =
          loop.after(
              wait,
              () -> {
                if (exchange.equals(waiter)) {
                  answer(Responses.busy(request.name()));
                  var _ = end(null);
                }
              });
    }
  }

  /** Answers an acquire when it is decided. */
  void await(Exchange exchange, Duration wait) {
    waiter = exchange;
    waiterArrivalNanos = loop.nanos();
    if (!wait.isZero() && request.kind() != Kind.GROUP) {
      // A grant to a caller that has left would block the lock for a whole TTL.
      exchange.requireOpenInput();
    }
    exchange.onClose(() -> {
      if (exchange.equals(waiter)) {
        var _ = end(null);
      }
    });
  }

  /** Answers the acquire that is waiting, if any. */
  void answer(Answer answer) {
    Exchange waiting = waiter;
    waiter = null;
    if (waiting != null) {
      waiting.respond(answer);
    }
  }

  private void completed(@Nullable Claim granted, @Nullable Throwable error) {
    claim = granted;
    if (ended) {
      var _ = release();
    } else if (granted == null && error == null && retryWait != null && !retryWait.isZero()) {
      // The first request's wait has ended, but the retry's timer has yet to.
      attempt.done().run();
      attempt = start(retryWait);
    } else if (granted == null) {
      timer.cancel();
      answer(error == null ? Responses.busy(request.name()) : Responses.error(error));
      ended = true;
      onEnd.accept(null);
      attempt.done().run();
    } else {
      grantNanos = loop.nanos();
      granted.onLost(reason ->
          loop.execute(() -> {
            var _ = end(reason);
          }));
      answer(extend(granted, waiterArrivalNanos));
    }
  }

  /** Extends a granted hold, unless it stays in doubt. */
  void renew(Exchange exchange) {
    Claim held = Objects.requireNonNull(claim);
    long arrivalNanos = loop.nanos();
    var certain =
        held.whenCertain().completeOnTimeout(null, MAX_DOUBT.toMillis(), TimeUnit.MILLISECONDS);
    var _ =
        certain.thenRunAsync(
            () ->
                exchange.respond(
                    ended || held.safeFor(MAX_DOUBT).isZero()
                        ? Responses.error(
                            410,
                            "hold '"
                                + id
                                + "' has ended or cannot be confirmed: stop the work and release it")
                        : extend(held, arrivalNanos)),
            loop);
  }

  /**
   * The deadline counts from the request, so that it stays valid however late the caller reads it.
   * The clock is read first, so a pause here can only make it earlier.
   */
  private Answer extend(Claim held, long arrivalNanos) {
    long now = loop.nanos();
    long ttl = request.ttl().toNanos();
    long left = Math.min(ttl, atMost.toNanos() - (now - grantNanos));
    long margin = Math.min(ttl, atMost.toNanos()) / MARGIN_DIVISOR;
    long safe = held.safeFor(Duration.ofNanos(Math.max(0, left - margin))).toNanos();
    expiryNanos = now + left;
    timer.cancel();
    timer = loop.after(Duration.ofNanos(left), this::expire);

    var fields = Fields.of("id", id);
    fields.putAll(held.fields());
    fields.put("ttl_ms", request.ttl().toMillis());
    fields.put("safe_ms", TimeUnit.NANOSECONDS.toMillis(safe));
    fields.put("deadline_ms", TimeUnit.NANOSECONDS.toMillis(now + safe - arrivalNanos));
    fields.put("receipt", receipt(held).text());
    return Responses.json(200, fields);
  }

  private Receipt receipt(Claim held) {
    return new Receipt(request.kind(), request.permits(), held.id(), request.name());
  }

  /** Returns the grant if an error has left it in the store, or else null. */
  @Nullable Receipt leftToExpire() {
    return claim instanceof Claim.Lock lock && HeldLock.isLeftToExpire(lock.hold())
        ? receipt(lock)
        : null;
  }

  private void expire() {
    long now = loop.nanos();
    // A renewal may have overtaken this timer.
    if (now - expiryNanos >= 0) {
      var _ =
          end(
              now - grantNanos >= atMost.toNanos()
                  ? "it reached its maximum hold time of " + DurationText.of(atMost)
                  : "it was not renewed within its TTL of " + DurationText.of(request.ttl()));
    }
  }

  /** Withdraws the request or releases the claim. The future completes when the store confirms. */
  CompletableFuture<?> end(@Nullable String reason) {
    if (ended) {
      return CompletableFuture.completedFuture(null);
    }
    ended = true;
    timer.cancel();
    CompletableFuture<?> released = CompletableFuture.completedFuture(null);
    if (claim == null) {
      // The attempt then completes, and releases a grant that raced with this.
      attempt.withdraw().run();
    } else {
      released = release();
    }
    onEnd.accept(reason);
    return released;
  }

  private CompletableFuture<?> release() {
    CompletableFuture<?> released =
        claim == null ? CompletableFuture.completedFuture(null) : claim.release();
    attempt.done().run();
    return released;
  }
}
