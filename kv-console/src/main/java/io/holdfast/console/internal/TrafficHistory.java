package io.holdfast.console.internal;

import io.holdfast.kv.internal.thread.DaemonThreads;
import io.micrometer.core.instrument.MeterRegistry;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/**
 * Samples this node's request counters, so that a newly opened page has five minutes of history.
 * One thread writes; readers get an immutable list.
 */
final class TrafficHistory {
  private static final int INTERVAL_SECONDS = 2;
  private static final int MAX_SAMPLES = 151;
  private static final Set<String> READS = Set.of("get", "list", "history", "status", "fence");

  /** Totals since the node started. */
  record Sample(long epochMillis, long reads, long readMicros, long writes, long writeMicros) {}

  private final MeterRegistry registry;
  private final ScheduledExecutorService timer =
      Executors.newSingleThreadScheduledExecutor(DaemonThreads.named("holdfast-console-sampler"));
  private volatile List<Sample> samples = List.of();

  TrafficHistory(MeterRegistry registry) {
    this.registry = registry;
    var _ = timer.scheduleWithFixedDelay(this::sample, 0, INTERVAL_SECONDS, TimeUnit.SECONDS);
  }

  List<Sample> samples() {
    return samples;
  }

  private void sample() {
    long reads = 0;
    long readMicros = 0;
    long writes = 0;
    long writeMicros = 0;
    for (var requests : registry.find("holdfast.store.request").timers()) {
      long micros = (long) requests.totalTime(TimeUnit.MICROSECONDS);
      if (READS.contains(requests.getId().getTag("operation"))) {
        reads += requests.count();
        readMicros += micros;
      } else {
        writes += requests.count();
        writeMicros += micros;
      }
    }
    var next = new ArrayList<>(samples);
    next.add(new Sample(System.currentTimeMillis(), reads, readMicros, writes, writeMicros));
    samples = List.copyOf(next.subList(Math.max(0, next.size() - MAX_SAMPLES), next.size()));
  }

  void close() {
    timer.shutdownNow();
  }
}
