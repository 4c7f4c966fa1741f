package io.holdfast.net.remote;

import io.github.resilience4j.circuitbreaker.CircuitBreaker;
import io.github.resilience4j.circuitbreaker.CircuitBreakerConfig;
import io.github.resilience4j.circuitbreaker.CircuitBreakerConfig.SlidingWindowType;
import io.github.resilience4j.core.IntervalFunction;
import io.holdfast.kv.HoldfastException;
import io.holdfast.kv.IndeterminateException;
import io.holdfast.kv.OverloadedException;
import io.holdfast.kv.StoreClosedException;
import io.holdfast.kv.UnauthorisedException;
import io.holdfast.kv.UnavailableException;
import io.holdfast.kv.internal.FairLimiter;
import io.holdfast.kv.time.Scheduler;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * Sends calls with a timeout, safe retries, a circuit breaker and an in-flight limit. Futures complete on the scheduler, or on the receiving thread for {@link #direct} calls. <p>Thread-safe. No call is left pending: closing sets {@code closed} before aborting the registered calls, and each call checks {@code closed} and sets the timer after registering.
 */
final class Requester implements Caller, Link.Listener {
  

  /**
 * The number of trial calls while the circuit breaker is half-open.
 */
  private static final int PROBES = 3;

  /**
   * The bytes of ordinary writes on the connection, and so the most that a renewal waits behind.
   */
  private static final int WRITE_WINDOW_BYTES = 4 << 20;

  /** The minimum charge for a write, which limits their number to 1,024. */
  private static final int MIN_WRITE_BYTES = 4096;

  /**
   * The share of the connection that one kind of caller has.
   *
   * @param told completes their calls
   */
  private record Share(Executor told, AtomicInteger inFlight, FairLimiter writes) {
    Share(Executor told) {
      this(told, new AtomicInteger(), new FairLimiter(WRITE_WINDOW_BYTES));
    }
  }

  private final Link link;
  private final Scheduler scheduler;
  private final Callbacks callbacks;
  private final Duration timeout;
  private final Duration attemptTimeout;
  private final int maxInFlight;
  private final IntervalFunction backoff;
  private final CircuitBreaker breaker;
  private final RemoteListener events;
  private final Set<Exchange> exchanges = ConcurrentHashMap.newKeySet();
  private final Share ordinary;

  /** Separate, so that an application that saturates the connection can still use its locks. */
  private final Share direct = new Share(Runnable::run);

  private final Alarm alarm;
  private volatile boolean closed;

  Requester(Link link, Scheduler scheduler, RemoteOptions options, RemoteListener events) {
    this.link = link;
    this.scheduler = scheduler;
    this.callbacks = new Callbacks(scheduler);
    this.ordinary = new Share(callbacks);
    this.timeout = options.requestTimeout();
    this.attemptTimeout = options.attemptTimeout();
    this.maxInFlight = options.maxInFlight();
    this.events = events; this.backoff = ConnectionSettings.backoff(options);
    this.breaker = breaker(options, scheduler);
    this.alarm = new Alarm(scheduler, this::wakeOverdue);
  }

  

  private static CircuitBreaker breaker(RemoteOptions options, Scheduler scheduler) {
    var wanted = options.breaker();
    return CircuitBreaker.of(
        options.connectionName(),
        CircuitBreakerConfig.custom()
            .slidingWindow(wanted.window(), wanted.window(), SlidingWindowType.COUNT_BASED)
            .failureRateThreshold(wanted.failurePercent())
            .waitDurationInOpenState(wanted.openFor())
            .permittedNumberOfCallsInHalfOpenState(Math.min(PROBES, wanted.window()))
            .recordException(Requester::isSilence)
            .clock(new MonotonicInstants(scheduler.clock()))
            .currentTimestampFunction(clock -> scheduler.clock().nanos(), TimeUnit.NANOSECONDS)
            .build());
  }

  /**
 * Only unanswered calls count as failures; a rejection shows that the server is up.
 */
  private static boolean isSilence(Throwable failure) {
    return failure instanceof UnavailableException || failure instanceof IndeterminateException;
  }

  @Override
  public CompletionStage<Reply> make(Call call) {
    return make(call, ordinary);
  }

  /**
 * Returns a sender whose futures complete on the receiving thread. Their callbacks must not block.
 */
  Caller direct() {
    return call -> make(call, direct);
  }

  private CompletionStage<Reply> make(Call call, Share share) {
    boolean reserved = call.lane() == Call.Lane.RESERVED;
    HoldfastException refusal =
        closed ? closedError(call) : reserved ? null : localRefusal(call, share);
    if (refusal != null) {
      events.ended(call, 0, 0, refusal);
      return failedLater(refusal);
    }
    long started = scheduler.clock().nanos();
    long deadline = started + timeout.toNanos();
    var exchange =
        new Exchange(
            call, link, scheduler.clock(), alarm, deadline, attemptTimeout, backoff, share.told);
    share.inFlight.incrementAndGet();
    CompletionStage<Reply> outcome = exchange.outcome();
    outcome.whenComplete(
        (reply, failure) -> {
          exchanges.remove(exchange);
          share.inFlight.decrementAndGet();
          long took = scheduler.clock().nanos() - started;
          if (!reserved) {
            record(took, failure);
          }
          events.ended(call, took, exchange.attempts(), failure);
        });
    if (reserved || call.writeBytes() < 0) {
      start(exchange);
    } else {
      var permit =
          share.writes.submit(
              this,
              Math.max(MIN_WRITE_BYTES, call.writeBytes()),
              turn -> startWrite(exchange, started));
      outcome.whenComplete((reply, failure) -> permit.release());
    }
    return outcome;
  }

  /** Refuses a write that has little time left, because sending it risks an unknown outcome. */
  private void startWrite(Exchange exchange, long queuedNanos) {
    if (closed) {
      exchange.end("the store was closed");
    } else if (scheduler.clock().nanos() - queuedNanos > timeout.toNanos() / 4 * 3
        && link.connected()) {
      exchange.fail(
          new OverloadedException(
              exchange.what()
                  + ": not sent, because earlier writes to "
                  + link.url()
                  + " are still unanswered; retry with fewer at a time"));
    } else {
      start(exchange);
    }
  }

  private void start(Exchange exchange) {
    exchange.start();
    exchanges.add(exchange);
    if (exchange.outcome().isDone()) {
      exchanges.remove(exchange);
    } else {
      alarm.by(exchange.dueNanos());
    }
    if (closed) {
      exchange.end("the store was closed");
    }
  }

  private @Nullable HoldfastException localRefusal(Call call, Share share) {
    if (share.inFlight.get() >= maxInFlight) {
      return new OverloadedException(
          call.what()
              + ": "
              + maxInFlight
              + " requests to "
              + link.url()
              + " are in flight already; try again later");
    }
    if (!breaker.tryAcquirePermission()) {
      return new UnavailableException(
          call.what()
              + ": the server at "
              + link.url()
              + " did not respond to recent requests, so the circuit breaker is open; nothing was sent, retry later");
    }
    return null;
  }

  /**
 * Wakes the overdue calls and sets the timer for the next deadline.
 */
  private void wakeOverdue() {
    long now = scheduler.clock().nanos();
    long next = Long.MAX_VALUE;
    for (Exchange exchange : exchanges) {
      long left = exchange.dueNanos() - now;
      if (left <= 0) {
        exchange.wake();
      } else {
        next = Math.min(next, left);
      }
    }
    if (next < Long.MAX_VALUE) {
      alarm.by(now + next);
    }
  }

  private void record(long nanos, @Nullable Throwable failure) {
    if (failure == null) {
      breaker.onSuccess(nanos, TimeUnit.NANOSECONDS);
    } else {
      breaker.onError(nanos, TimeUnit.NANOSECONDS, failure);
    }
  }

  private CompletionStage<Reply> failedLater(HoldfastException refusal) {
    var failed = new CompletableFuture<Reply>();
    callbacks.execute(() -> failed.completeExceptionally(refusal));
    return failed;
  }

  @Override
  public void reconnected() {
    events.reconnected();
    callbacks.execute(() -> exchanges.forEach(Exchange::repeatAfterReconnect));
  }

  @Override
  public void refused(String text) {
    int from = text.indexOf('"');
    int to = text.indexOf('"', from + 1);
    if (from < 0 || to < 0 || !text.contains("Permissions Violation for Publish")) {
      return;
    }
    String subject = text.substring(from + 1, to);
    callbacks.execute(
        () -> {
          for (Exchange exchange : exchanges) {
            if (exchange.uses(subject)) {
              exchange.fail(
                  new UnauthorisedException(
                      exchange.what()
                          + ": the server at "
                          + link.url()
                          + " does not permit publishing to '"
                          + subject
                          + "': ask for that permission"));
            }
          }
        });
  }

  
  RemoteListener events() {
    return events;
  }

  int inFlight() {
    return ordinary.inFlight.get() + direct.inFlight.get();
  }

  
  boolean isRefusing() {
    return breaker.getState() == CircuitBreaker.State.OPEN;
  }

  /**
 * Fails all pending and future calls. Idempotent.
 */
  void close() {
    closed = true;
    exchanges.forEach(exchange -> exchange.end("the store was closed"));
  }

  private StoreClosedException closedError(Call call) {
    return new StoreClosedException(call.what() + ": the store connected to " + link.url() + " is closed");
  }
}
