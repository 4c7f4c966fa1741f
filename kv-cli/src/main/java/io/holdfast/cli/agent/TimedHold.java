package io.holdfast.cli.agent;

import io.holdfast.kv.time.DurationText;
import io.holdfast.kv.time.Scheduler;
import io.holdfast.net.http.Answer;
import io.holdfast.net.http.internal.Exchange;
import java.time.Duration;
import java.util.LinkedHashMap;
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

  final Clients.Request request;

  private final String id;
  private final Duration atMost;
  private final Loop loop;
  private final Clients.Attempt attempt;

  /** Receives the reason for the end, or null if nothing was granted and the ID may be retried. */
  private final Consumer<@Nullable String> onEnd;

  private @Nullable Exchange waiter;
  private long waiterArrivalNanos;
  private @Nullable Claim claim;
  private long grantNanos;
  private long expiryNanos;
  private long promisedNanos;
  private Scheduler.Cancellation timer = () -> {};
  private boolean ended;

  TimedHold(
      String id,
      Clients.Request request,
      Duration atMost,
      Clients.Attempt attempt,
      Loop loop,
      Consumer<@Nullable String> onEnd) {
    this.id = id;
    this.request = request;
    this.atMost = atMost;
    this.attempt = attempt;
    this.loop = loop;
    this.onEnd = onEnd;
    var unused =
        attempt
            .result()
            .whenCompleteAsync(
                (result, error) -> completed(error == null ? result.orElse(null) : null, error),
                loop);
  }

  boolean isGranted() {
    return claim != null;
  }

  /** Answers an acquire, now or when it is decided. A retry takes over the place in the queue. */
  void await(Exchange exchange) {
    if (claim != null) {
      exchange.respond(renew());
      return;
    }
    answer(Responses.error(409, "a later request with the id '" + id + "' has replaced this one"));
    waiter = exchange;
    waiterArrivalNanos = loop.nanos();
    exchange.onClose(
        () -> {
          if (exchange.equals(waiter)) {
            var unused = end(null);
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
      var unused = release();
    } else if (granted == null) {
      answer(error == null ? Responses.busy(request.name()) : Responses.error(error));
      ended = true;
      onEnd.accept(null);
      attempt.done().run();
    } else {
      grantNanos = loop.nanos();
      promisedNanos = grantNanos;
      granted.onLost(
          reason ->
              loop.execute(
                  () -> {
                    var unused = end(reason);
                  }));
      answer(extend(granted, waiterArrivalNanos));
    }
  }

  /** Extends a granted hold. */
  Answer renew() {
    return extend(Objects.requireNonNull(claim), loop.nanos());
  }

  /**
   * The deadline counts from the request, so that it stays valid however late the caller reads it.
   * The clock is read first, so a pause here can only make it earlier. It never falls.
   */
  private Answer extend(Claim held, long arrivalNanos) {
    long now = loop.nanos();
    long ttl = request.ttl().toNanos();
    long left = Math.min(ttl, atMost.toNanos() - (now - grantNanos));
    long margin = Math.min(ttl, atMost.toNanos()) / MARGIN_DIVISOR;
    long safe =
        Math.max(
            promisedNanos - now,
            held.safeFor(Duration.ofNanos(Math.max(0, left - margin))).toNanos());
    promisedNanos = now + safe;
    expiryNanos = now + left;
    timer.cancel();
    timer = loop.after(Duration.ofNanos(left), this::expire);

    var fields = new LinkedHashMap<String, Object>();
    fields.put("id", id);
    fields.putAll(held.fields());
    fields.put("ttl_ms", request.ttl().toMillis());
    fields.put("safe_ms", TimeUnit.NANOSECONDS.toMillis(safe));
    fields.put("deadline_ms", TimeUnit.NANOSECONDS.toMillis(promisedNanos - arrivalNanos));
    return Responses.json(200, fields);
  }

  private void expire() {
    long now = loop.nanos();
    // A renewal may have overtaken this timer.
    if (now - expiryNanos >= 0) {
      var unused =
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
