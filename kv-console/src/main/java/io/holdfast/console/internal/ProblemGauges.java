package io.holdfast.console.internal;

import io.holdfast.console.internal.inspect.Problem.Kind;
import io.holdfast.console.internal.inspect.Problems;
import io.holdfast.kv.Waiting;
import io.holdfast.kv.internal.MeterSet;
import io.holdfast.kv.internal.logging.Log;
import io.micrometer.core.instrument.MeterRegistry;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Publishes the number of problems of each kind. Only reading a gauge starts a check, and at most
 * one is active. The kind {@code unchecked} is 1 while the counts are incomplete or old.
 * Thread-safe.
 */
final class ProblemGauges {
  private static final Log log = Log.of(ProblemGauges.class);

  /** A result serves all gauges of a scrape. */
  private static final long REUSE_NANOS = TimeUnit.SECONDS.toNanos(1);

  /** After this part of a check, readers get the previous result instead of waiting. */
  private static final long WAIT_NANOS = TimeUnit.SECONDS.toNanos(1);

  /** Allows for a result from the previous scrape, at an interval of a minute. */
  private static final long STALE_NANOS = TimeUnit.SECONDS.toNanos(90);

  private static final int CHECK_TIMEOUT_SECONDS = 30;

  /** The counts of one check, and when it ended. */
  private record Result(Map<Kind, Integer> counts, boolean complete, long nanos) {}

  private final Supplier<CompletionStage<Problems>> check;
  private final LongSupplier nanos;
  private final MeterSet meters;

  private Result previous;
  private CompletableFuture<Result> latest;
  private long startedNanos;

  ProblemGauges(
      Supplier<CompletionStage<Problems>> check, LongSupplier nanos, MeterRegistry registry) {
    this.check = check;
    this.nanos = nanos;
    this.meters = new MeterSet(registry);
    this.previous = new Result(Map.of(), false, nanos.getAsLong() - STALE_NANOS);
    this.latest = CompletableFuture.completedFuture(previous);
    for (Kind kind : Kind.values()) {
      register(kind.id(), kind.severity(), () -> read().counts().getOrDefault(kind, 0));
    }
    register("unchecked", "warning", () -> isReliable(read()) ? 0 : 1);
  }

  private void register(String kind, String severity, Supplier<Number> value) {
    meters.gauge(
        "holdfast.problems",
        "Problems that 'holdfast status' lists",
        value,
        "kind",
        kind,
        "severity",
        severity);
  }

  private boolean isReliable(Result result) {
    return result.complete() && nanos.getAsLong() - result.nanos() < STALE_NANOS;
  }

  /** Waits under the monitor, since all readers wait for the same check and the same deadline. */
  private synchronized Result read() {
    if (latest.isDone() && nanos.getAsLong() - latest.join().nanos() >= REUSE_NANOS) {
      previous = latest.join();
      startedNanos = nanos.getAsLong();
      latest =
          CompletableFuture.completedFuture(check)
              .thenCompose(Supplier::get)
              .thenApply(this::result)
              .orTimeout(CHECK_TIMEOUT_SECONDS, TimeUnit.SECONDS)
              .exceptionally(this::failed);
    }
    try {
      return latest.get(startedNanos + WAIT_NANOS - nanos.getAsLong(), TimeUnit.NANOSECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return previous;
    } catch (TimeoutException | ExecutionException unfinished) {
      return previous;
    }
  }

  private Result result(Problems found) {
    return new Result(
        Stream.of(Kind.values()).collect(Collectors.toUnmodifiableMap(kind -> kind, found::count)),
        found.skipped().isEmpty(),
        nanos.getAsLong());
  }

  private Result failed(Throwable failure) {
    log.warn("Could not check for problems: {}", Waiting.causeOf(failure).toString());
    return new Result(Map.of(), false, nanos.getAsLong());
  }

  void close() {
    meters.removeAll();
  }
}
