package io.holdfast.net.remote.internal.request;

import io.holdfast.kv.IndeterminateException;
import io.holdfast.kv.OverloadedException;
import io.holdfast.kv.UnavailableException;
import io.holdfast.kv.internal.MeterSet;
import io.holdfast.net.remote.internal.connection.Transport;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Timer;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.IntSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The Micrometer meters of a remote store. All are registered at startup and tagged with the
 * connection name, which must be unique within a registry. Thread-safe.
 */
final class RemoteMeters implements RemoteListener {
  /** The values of the {@code kind} tag. */
  private enum Kind {
    READ,
    /** Any request that may change server state, including creating a watch. */
    CHANGE;

    static Kind of(Call call) {
      return call.effect() == Call.Effect.READ ? READ : CHANGE;
    }
  }

  /** The values of the {@code outcome} tag. */
  private enum Outcome {
    /** The server replied, possibly with an error. */
    ANSWERED,
    OVERLOADED,
    UNAVAILABLE,
    INDETERMINATE,
    /** The request was not permitted or could not be sent. */
    FAILED;

    static Outcome of(@Nullable Throwable failure) {
      if (failure == null) {
        return ANSWERED;
      }
      if (failure instanceof IndeterminateException) {
        return INDETERMINATE;
      }
      if (failure instanceof OverloadedException) {
        return OVERLOADED;
      }
      return failure instanceof UnavailableException ? UNAVAILABLE : FAILED;
    }
  }

  private final MeterSet meters;
  private final Function<Kind, Function<Outcome, Timer>> calls;
  private final Counter retries;
  private final Counter reconnects;
  private final Counter resumes;
  private final Counter resyncs;

  RemoteMeters(MeterRegistry registry, String connection) {
    meters = new MeterSet(registry, "connection", connection);
    calls =
        MeterSet.each(
            Kind.values(),
            kind -> MeterSet.each(Outcome.values(), outcome -> timer(kind, outcome)));
    retries = meters.counter("holdfast.remote.retries", "Request retries");
    reconnects = meters.counter("holdfast.remote.reconnects", "Successful reconnects");
    resumes =
        meters.counter("holdfast.remote.watch.resumes", "Watches resumed with a new consumer");
    resyncs =
        meters.counter(
            "holdfast.remote.watch.resyncs",
            "Watches that reloaded their state because history was lost");
  }

  private Timer timer(String kind, String outcome) {
    String description = "Duration of requests to the server, including retries";
    return meters.timer("holdfast.remote.request", description, "kind", kind, "outcome", outcome);
  }

  @Override
  public void opened(Transport transport, Requester requester, IntSupplier openWatches) {
    meters.gauge(
        "holdfast.remote.connected", "1 while connected", () -> transport.connected() ? 1 : 0);
    meters
        .in("requests")
        .gauge("holdfast.remote.inflight", "Requests in flight", requester::inFlight);
    meters.gauge(
        "holdfast.remote.breaker.open",
        "1 while the circuit breaker is open",
        () -> requester.isBreakerOpen() ? 1 : 0);
    meters.gauge("holdfast.remote.watch.open", "Open watches", openWatches::getAsInt);
  }

  @Override
  public void ended(Call call, long nanos, int attempts, @Nullable Throwable failure) {
    calls.apply(Kind.of(call)).apply(Outcome.of(failure)).record(nanos, TimeUnit.NANOSECONDS);
    if (attempts > 1) {
      retries.increment(attempts - 1.0);
    }
  }

  @Override
  public void reconnected() {
    reconnects.increment();
  }

  @Override
  public void resumed() {
    resumes.increment();
  }

  @Override
  public void resynced() {
    resyncs.increment();
  }

  @Override
  public void closed() {
    meters.removeGauges();
  }
}
