package io.holdfast.net.remote;

import io.holdfast.kv.IndeterminateException;
import io.holdfast.kv.OverloadedException;
import io.holdfast.kv.UnavailableException;
import io.holdfast.net.remote.internal.connection.Transport;
import io.holdfast.net.remote.internal.request.Call;
import io.holdfast.net.remote.internal.request.RemoteListener;
import io.holdfast.net.remote.internal.request.Requester;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Timer;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.function.IntSupplier;
import java.util.function.ToDoubleFunction;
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

  private static final String CONNECTION = "connection";

  private final MeterRegistry registry;
  private final String connection;
  private final Map<Kind, Map<Outcome, Timer>> calls = new EnumMap<>(Kind.class);
  private final Counter retries;
  private final Counter reconnects;
  private final Counter resumes;
  private final Counter resyncs;
  private final List<Meter> gauges = new CopyOnWriteArrayList<>();

  RemoteMeters(MeterRegistry registry, String connection) {
    this.registry = registry;
    this.connection = connection;
    for (Kind kind : Kind.values()) {
      var timers = new EnumMap<Outcome, Timer>(Outcome.class);
      for (Outcome outcome : Outcome.values()) {
        timers.put(
            outcome,
            Timer.builder("holdfast.remote.request")
                .description("Duration of requests to the server, including retries")
                .tags(CONNECTION, connection, "kind", tag(kind), "outcome", tag(outcome))
                .register(registry));
      }
      calls.put(kind, timers);
    }
    retries = counter("holdfast.remote.retries", "Request retries");
    reconnects = counter("holdfast.remote.reconnects", "Successful reconnects");
    resumes = counter("holdfast.remote.watch.resumes", "Watches resumed with a new consumer");
    resyncs =
        counter(
            "holdfast.remote.watch.resyncs",
            "Watches that reloaded their state because history was lost");
  }

  private static String tag(Enum<?> value) {
    return value.name().toLowerCase(Locale.ROOT);
  }

  private Counter counter(String name, String description) {
    return Counter.builder(name)
        .description(description)
        .tag(CONNECTION, connection)
        .register(registry);
  }

  @Override
  public void opened(Transport transport, Requester requester, IntSupplier openWatches) {
    gauge(
        "holdfast.remote.connected",
        "1 while connected",
        null,
        transport,
        each -> each.connected() ? 1 : 0);
    gauge(
        "holdfast.remote.inflight",
        "Requests in flight",
        "requests",
        requester,
        Requester::inFlight);
    gauge(
        "holdfast.remote.breaker.open",
        "1 while the circuit breaker is open",
        null,
        requester,
        each -> each.isBreakerOpen() ? 1 : 0);
    gauge("holdfast.remote.watch.open", "Open watches", null, openWatches, IntSupplier::getAsInt);
  }

  private <T> void gauge(
      String name, String description, @Nullable String unit, T of, ToDoubleFunction<T> reading) {
    gauges.add(
        Gauge.builder(name, of, reading)
            .description(description)
            .baseUnit(unit)
            .strongReference(true)
            .tag(CONNECTION, connection)
            .register(registry));
  }

  @Override
  public void ended(Call call, long nanos, int attempts, @Nullable Throwable failure) {
    Timer timer = calls.getOrDefault(Kind.of(call), Map.of()).get(Outcome.of(failure));
    if (timer != null) {
      timer.record(nanos, TimeUnit.NANOSECONDS);
    }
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
    gauges.forEach(registry::remove);
    gauges.clear();
  }
}
