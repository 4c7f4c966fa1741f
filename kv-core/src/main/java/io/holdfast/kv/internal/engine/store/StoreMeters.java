package io.holdfast.kv.internal.engine.store;

import io.holdfast.kv.BucketStatus;
import io.holdfast.kv.internal.MeterSet;
import io.holdfast.kv.internal.engine.command.Command;
import io.holdfast.kv.internal.engine.table.BucketView;
import io.holdfast.kv.internal.engine.table.StoreView;
import io.micrometer.core.instrument.Clock;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Timer;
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

  private final Clock clock;
  private final MeterSet meters;
  private final Map<RequestKind, Map<RequestOutcome, Timer>> requests =
      new EnumMap<>(RequestKind.class);
  private final Counter resyncs;

  StoreMeters(MeterRegistry registry) {
    clock = registry.config().clock();
    meters = new MeterSet(registry);
    for (RequestKind kind : RequestKind.values()) {
      var outcomes = new EnumMap<RequestOutcome, Timer>(RequestOutcome.class);
      for (RequestOutcome outcome : kind.reads() ? OF_READS : List.of(RequestOutcome.values())) {
        outcomes.put(outcome, requestTimer(kind, outcome));
      }
      requests.put(kind, outcomes);
    }
    resyncs =
        meters.counter(
            "holdfast.watch.resyncs", "Watches that resynchronized after history was compacted");
  }

  private Timer requestTimer(RequestKind kind, RequestOutcome outcome) {
    String[] tags = {"operation", kind.tag(), "outcome", outcome.tag()};
    return meters.timer("holdfast.store.request", "Latency of store requests", tags);
  }

  @Override
  public void opened(StoreView view, Collection<WatchDispatcher> watches) {
    meters.gauge("holdfast.store.buckets", "Buckets", () -> view.bucketNames().size());
    meters.gauge(
        "holdfast.store.keys",
        "Keys with a retained value or marker",
        () -> sum(view, BucketStatus::keys));
    meters.gauge(
        "holdfast.store.entries",
        "Retained entries, including history and markers",
        () -> sum(view, BucketStatus::entries));
    var bytes = meters.in("bytes");
    bytes.gauge(
        "holdfast.store.size",
        "Size of retained keys, headers and values",
        () -> sum(view, BucketStatus::bytes));
    bytes.gauge(
        "holdfast.store.quota", "State quota, or -1 if unlimited", () -> view.usage().quota());
    bytes.gauge(
        "holdfast.store.quota.used", "Quota usage, including overhead", () -> view.usage().bytes());
    meters.gauge("holdfast.watch.open", "Open in-process watches", watches::size);
    meters
        .in("revisions")
        .gauge("holdfast.watch.lag", "Lag of the slowest in-process watch", () -> maxLag(watches));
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
    return watches.stream().mapToLong(WatchDispatcher::lag).reduce(0, Math::max);
  }

  @Override
  public long begin() {
    return clock.monotonicTime();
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
    meters.removeGauges();
  }
}
