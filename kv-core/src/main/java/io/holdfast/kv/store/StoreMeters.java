package io.holdfast.kv.store;

import io.holdfast.kv.BucketStatus;
import io.holdfast.kv.command.Command;
import io.holdfast.kv.watch.BucketView;
import io.holdfast.kv.watch.StoreView;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Timer;
import java.util.ArrayList;
import java.util.Collection;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * Registers all store metrics at startup and removes the gauges on close. Two stores need separate
 * registries or different common tags. Thread-safe.
 */
final class StoreMeters implements StoreListener {
  /** The possible outcomes of a read. */
  private static final List<RequestOutcome> OF_READS =
      List.of(RequestOutcome.OK, RequestOutcome.REFUSED, RequestOutcome.UNAVAILABLE);

  private final MeterRegistry registry;
  private final Map<RequestKind, Map<RequestOutcome, Timer>> requests =
      new EnumMap<>(RequestKind.class);
  private final Counter resyncs;
  private final List<Meter> gauges = new ArrayList<>();

  StoreMeters(MeterRegistry registry) {
    this.registry = registry;
    for (RequestKind kind : RequestKind.values()) {
      var outcomes = new EnumMap<RequestOutcome, Timer>(RequestOutcome.class);
      for (RequestOutcome outcome : kind.reads() ? OF_READS : List.of(RequestOutcome.values())) {
        outcomes.put(outcome, requestTimer(kind, outcome));
      }
      requests.put(kind, outcomes);
    }
    resyncs =
        Counter.builder("holdfast.watch.resyncs")
            .description("Watches that resynchronized after history was compacted")
            .register(registry);
  }

  private Timer requestTimer(RequestKind kind, RequestOutcome outcome) {
    return Timer.builder("holdfast.store.request")
        .description("Latency of store requests")
        .tag("operation", kind.tag())
        .tag("outcome", outcome.tag())
        .register(registry);
  }

  @Override
  public void opened(StoreView view, Collection<WatchDispatcher> watches) {
    gauge(
        Gauge.builder("holdfast.store.buckets", view, all -> all.bucketNames().size())
            .description("Buckets"));
    gauge(
        Gauge.builder("holdfast.store.keys", view, all -> sum(all, BucketStatus::keys))
            .description("Keys with a retained value or marker"));
    gauge(
        Gauge.builder("holdfast.store.entries", view, all -> sum(all, BucketStatus::entries))
            .description("Retained entries, including history and markers"));
    gauge(
        Gauge.builder("holdfast.store.size", view, all -> sum(all, BucketStatus::bytes))
            .description("Size of retained keys, headers and values")
            .baseUnit("bytes"));
    gauge(
        Gauge.builder("holdfast.store.quota", view, all -> all.usage().quota())
            .description("State quota, or -1 if unlimited")
            .baseUnit("bytes"));
    gauge(
        Gauge.builder("holdfast.store.quota.used", view, all -> all.usage().bytes())
            .description("Quota usage, including overhead")
            .baseUnit("bytes"));
    gauge(
        Gauge.builder("holdfast.watch.open", watches, Collection::size)
            .description("Open in-process watches"));
    gauge(
        Gauge.builder("holdfast.watch.lag", watches, StoreMeters::maxLag)
            .description("Lag of the slowest in-process watch")
            .baseUnit("revisions"));
  }

  private void gauge(Gauge.Builder<?> gauge) {
    gauges.add(gauge.register(registry));
  }

  private static double sum(StoreView view, ToLongFunction<BucketStatus> each) {
    long sum = 0;
    for (String name : view.bucketNames()) {
      BucketView bucket = view.bucket(name);
      if (bucket != null) {
        sum += each.applyAsLong(bucket.status());
      }
    }
    return sum;
  }

  private static double maxLag(Collection<WatchDispatcher> watches) {
    long most = 0;
    for (WatchDispatcher watch : watches) {
      most = Math.max(most, watch.lag());
    }
    return most;
  }

  @Override
  public long begin() {
    return registry.config().clock().monotonicTime();
  }

  @Override
  public void wrote(Command command, long startNanos, CompletableFuture<?> answer) {
    time(RequestKind.of(command), startNanos, answer);
  }

  @Override
  public void read(RequestKind kind, long startNanos, CompletableFuture<?> answer) {
    time(kind, startNanos, answer);
  }

  @Override
  public void readInline(RequestKind kind, long startNanos, boolean answered) {
    timer(kind, answered ? RequestOutcome.OK : RequestOutcome.REFUSED)
        .record(begin() - startNanos, TimeUnit.NANOSECONDS);
  }

  /** Times a request, without allocating if it has already succeeded. */
  private void time(RequestKind kind, long startNanos, CompletableFuture<?> answer) {
    if (answer.isDone() && !answer.isCompletedExceptionally()) {
      record(kind, startNanos, answer.join(), null);
      return;
    }
    CompletionStage<?> later = answer;
    later.whenComplete((value, failure) -> record(kind, startNanos, value, failure));
  }

  private void record(
      RequestKind kind, long startNanos, @Nullable Object value, @Nullable Throwable failure) {
    timer(kind, RequestOutcome.of(value, failure))
        .record(begin() - startNanos, TimeUnit.NANOSECONDS);
  }

  private Timer timer(RequestKind kind, RequestOutcome outcome) {
    Map<RequestOutcome, Timer> outcomes = requests.getOrDefault(kind, Map.of());
    Timer timer = outcomes.get(outcome);
    return timer == null ? requestTimer(kind, outcome) : timer;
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
