package io.holdfast.cli.bench.load;

import io.holdfast.cli.bench.machine.ProcessUsage;
import io.holdfast.cli.bench.target.BenchTarget;
import io.holdfast.cli.bench.target.QueueClient;
import io.holdfast.kv.UnavailableException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

/**
 * Compares the cost of a grant in a long queue with that in a short one. Each round measures both,
 * so that they see the same server in the same state.
 */
public final class QueueLoad implements Load {
  private static final int BASELINE_WAITERS = 100;

  private final Row row;
  private final BenchTarget target;
  private final Duration timeout;
  private final Consumer<String> progress;
  private final List<QueueClient> clients = new ArrayList<>();

  /** Prepares a queue workload; {@code timeout} bounds each queue. */
  public QueueLoad(Row row, BenchTarget target, Duration timeout, Consumer<String> progress) {
    this.row = row;
    this.target = target;
    this.timeout = timeout;
    this.progress = progress;
  }

  @Override
  public void warmUp(Duration length) throws InterruptedException {
    try {
      connect();
      measure(BASELINE_WAITERS, length);
    } finally {
      close();
    }
  }

  /** Connects for this round only: idle clients would add to the bytes of the next server. */
  @Override
  public RoundResult round(Duration length) throws InterruptedException {
    try {
      connect();
      // Unmeasured: every connection creates its lease and finds the leader.
      RoundResult first = measure(clients.size(), Duration.ZERO);
      if (first.firstError().isPresent()) {
        return RoundResult.failed(first.firstError().get());
      }
      long droppedBefore = dropped().orElse(0);
      RoundResult baseline = measure(BASELINE_WAITERS, length);
      RoundResult result =
          baseline.firstError().isPresent()
              ? RoundResult.failed("in the baseline queue: " + baseline.firstError().get())
              : compare(measure(row.callers(), length), baseline);
      return withLosses(result, droppedBefore);
    } finally {
      close();
    }
  }

  private void connect() throws InterruptedException {
    try {
      while (clients.size() < row.connections()) {
        clients.add(target.connectQueue(row.workload().queue().orElseThrow()));
      }
    } catch (InterruptedException | RuntimeException e) {
      throw e;
    } catch (Exception e) {
      throw new UnavailableException(
          "cannot connect to " + target.name() + ": " + e.getMessage(), e);
    }
  }

  /** Runs whole queues until {@code length} has passed or one fails. */
  private RoundResult measure(int waiters, Duration length) throws InterruptedException {
    var server = new ProcessUsage(target.pids());
    Duration cpuBefore = server.cpu();
    OptionalLong bytesBefore = ProcessUsage.bytesOfThisProcess();
    long started = System.nanoTime();
    double grants = 0;
    long drainNanos = 0;
    QueueRun.Result last;
    do {
      last = new QueueRun(clients, waiters, timeout, progress).run();
      grants += last.served();
      drainNanos += last.drainNanos();
    } while (last.error().isEmpty() && System.nanoTime() - started < length.toNanos());

    var figures = new EnumMap<Metric, Double>(Metric.class);
    figures.put(Metric.SERVED, (double) last.served());
    figures.put(Metric.ERRORS, last.error().isEmpty() ? 0 : Math.max(1.0, waiters - last.served()));
    if (drainNanos > 0) {
      figures.put(Metric.RATE, grants * 1e9 / drainNanos);
    }
    // An unfinished queue has no cost per grant: it paid for waiters that it did not serve.
    if (last.error().isEmpty()) {
      OptionalLong bytes = ProcessUsage.bytesOfThisProcess();
      if (bytes.isPresent() && bytesBefore.isPresent()) {
        figures.put(Metric.BYTES_PER_GRANT, (bytes.getAsLong() - bytesBefore.getAsLong()) / grants);
      }
      long cpuNanos = server.cpu().minus(cpuBefore).toNanos();
      if (cpuNanos > 0) {
        figures.put(Metric.CPU_PER_GRANT, cpuNanos / 1e3 / grants);
      }
    }
    return new RoundResult(figures, last.error());
  }

  private static RoundResult compare(RoundResult full, RoundResult baseline) {
    Map<Metric, Double> figures = new EnumMap<>(full.figures());
    baseline
        .figures()
        .forEach((figure, value) -> {
          switch (figure) {
            case RATE -> figures.put(Metric.BASELINE_RATE, value);
            case BYTES_PER_GRANT -> figures.put(Metric.BASELINE_BYTES_PER_GRANT, value);
            case CPU_PER_GRANT -> figures.put(Metric.BASELINE_CPU_PER_GRANT, value);
            default -> {}
          }
        });
    divide(figures, Metric.BYTES_PER_GRANT, Metric.BASELINE_BYTES_PER_GRANT, Metric.BYTES_RATIO);
    divide(figures, Metric.CPU_PER_GRANT, Metric.BASELINE_CPU_PER_GRANT, Metric.CPU_RATIO);
    return new RoundResult(figures, full.firstError());
  }

  private static void divide(Map<Metric, Double> figures, Metric cost, Metric base, Metric ratio) {
    if (figures.containsKey(cost) && figures.containsKey(base)) {
      figures.put(ratio, figures.get(cost) / figures.get(base));
    }
  }

  private RoundResult withLosses(RoundResult result, long droppedBefore) {
    long lost = clients.stream().mapToLong(QueueClient::leasesLost).sum();
    OptionalLong droppedNow = dropped();
    long dropped = droppedNow.orElse(0) - droppedBefore;
    Map<Metric, Double> figures = new EnumMap<>(result.figures());
    figures.put(Metric.LEASES_LOST, (double) lost);
    if (droppedNow.isPresent()) {
      figures.put(Metric.CONNECTIONS_DROPPED, (double) dropped);
    }
    figures.merge(Metric.ERRORS, (double) (lost + dropped), Double::sum);
    Optional<String> error = result.firstError();
    if (error.isEmpty() && lost + dropped > 0) {
      error = Optional.of(lost + " leases lost, " + dropped + " connections dropped");
    }
    return new RoundResult(figures, error);
  }

  private OptionalLong dropped() {
    return clients.stream()
        .flatMapToLong(client -> client.connectionsDropped().stream())
        .reduce(Long::sum);
  }

  /** Closes the clients concurrently, because each may wait for an overloaded server. */
  @Override
  public void close() {
    Executor threads = task -> new Thread(task, "bench-close").start();
    var closing =
        clients.stream().map(client -> CompletableFuture.runAsync(client::close, threads)).toList();
    clients.clear();
    closing.forEach(CompletableFuture::join);
  }
}
