package io.holdfast.net.remote.internal.request;

import io.github.resilience4j.circuitbreaker.CircuitBreaker;
import io.github.resilience4j.circuitbreaker.CircuitBreakerConfig;
import io.github.resilience4j.circuitbreaker.CircuitBreakerConfig.SlidingWindowType;
import io.holdfast.kv.IndeterminateException;
import io.holdfast.kv.UnavailableException;
import io.holdfast.kv.time.Scheduler;
import io.holdfast.net.remote.RemoteOptions;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * A circuit breaker that survives errors. One can leave Resilience4j's breaker between two states,
 * or keep a trial call from reporting back. A closed breaker then replaces it. Thread-safe.
 */
final class Breaker {
  /** The number of trial calls while the circuit breaker is half-open. */
  private static final int PROBES = 3;

  private final RemoteOptions options;
  private final Scheduler scheduler;
  private volatile CircuitBreaker current;
  private volatile boolean damaged;
  private volatile long failedNanos;

  /** When the last trial call began. Guarded by this object. */
  private long probeNanos;

  Breaker(RemoteOptions options, Scheduler scheduler) {
    this.options = options;
    this.scheduler = scheduler;
    this.current = create(options, scheduler);
  }

  private static CircuitBreaker create(RemoteOptions options, Scheduler scheduler) {
    var wanted = options.breaker();
    var config =
        CircuitBreakerConfig.custom()
            // Resilience4j 2.3 lacks the method that sets these three together.
            .slidingWindowType(SlidingWindowType.COUNT_BASED)
            .slidingWindowSize(wanted.window())
            .minimumNumberOfCalls(wanted.window())
            .failureRateThreshold(wanted.failurePercent())
            .waitDurationInOpenState(wanted.openFor())
            .permittedNumberOfCallsInHalfOpenState(Math.min(PROBES, wanted.window()))
            .recordException(Breaker::isUnanswered)
            .currentTimestampFunction(clock -> scheduler.clock().nanos(), TimeUnit.NANOSECONDS);
    try {
      config.clock(new MonotonicClockAdapter(scheduler.clock()));
    } catch (NoSuchMethodError ignored) {
      // Resilience4j 2.2, which Spring Cloud 2025.0 manages, times an open breaker by the wall
      // clock.
    }
    return CircuitBreaker.of(options.connectionName(), config.build());
  }

  /** Only unanswered calls count as failures; a rejection shows that the server is up. */
  private static boolean isUnanswered(Throwable failure) {
    return failure instanceof UnavailableException || failure instanceof IndeterminateException;
  }

  /** Returns whether a call may be sent. Its outcome must then be recorded. */
  boolean permits() {
    return (!damaged && current.getState() == CircuitBreaker.State.CLOSED) || permitsProbe();
  }

  /** Synchronized, because a thread that enters a damaged breaker may never leave it. */
  private synchronized boolean permitsProbe() {
    long now = scheduler.clock().nanos();
    boolean probeLost =
        current.getState() == CircuitBreaker.State.HALF_OPEN
            && now - probeNanos > 2 * options.requestTimeout().toNanos();
    if (damaged) {
      replace();
    }
    try {
      if (current.tryAcquirePermission()) {
        probeNanos = now;
        return true;
      }
    } catch (Error e) {
      damaged = true;
      throw e;
    }
    if (probeLost) {
      replace();
    }
    return probeLost;
  }

  private void replace() {
    current = create(options, scheduler);
    damaged = false;
  }

  void record(long nanos, @Nullable Throwable failure) {
    try {
      if (failure == null) {
        current.onSuccess(nanos, TimeUnit.NANOSECONDS);
      } else {
        failedNanos = scheduler.clock().nanos();
        current.onError(nanos, TimeUnit.NANOSECONDS, failure);
      }
    } catch (Error e) {
      damaged = true;
      throw e;
    }
  }

  /** Resilience4j leaves its open state only at the next call, which may be hours away. */
  boolean isOpen() {
    return current.getState() == CircuitBreaker.State.OPEN
        && scheduler.clock().nanos() - failedNanos < options.breaker().openFor().toNanos();
  }
}
