package io.holdfast.cli.bench.load;

import io.holdfast.cli.bench.machine.ProcessUsage;
import io.holdfast.cli.bench.target.BenchClient;
import io.holdfast.cli.bench.target.BenchTarget;
import io.holdfast.cli.bench.target.QueueClient;
import io.holdfast.kv.UnavailableException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Consumer;

/**
 * Measures a server's capacity for lock calls, and then offers it multiples of that. Calls that
 * time out or are refused are expected. A lost lease, or a lock that stays blocked, is an error.
 */
public final class OverloadLoad implements Load {
  /** The timeout of each call. */
  private static final Duration TIMEOUT = Duration.ofMillis(500);

  private static final Duration MAX_RECOVERY = Duration.ofSeconds(10);
  private static final Duration SETUP_TIMEOUT = Duration.ofSeconds(30);

  private record Step(int multiple, Metric offered, Metric successful) {}

  private static final List<Step> STEPS =
      List.of(
          new Step(1, Metric.OFFERED_AT_1, Metric.SUCCESSFUL_AT_1),
          new Step(2, Metric.OFFERED_AT_2, Metric.SUCCESSFUL_AT_2),
          new Step(10, Metric.OFFERED_AT_10, Metric.SUCCESSFUL_AT_10));

  private final Row row;
  private final BenchTarget target;
  private final Consumer<String> progress;
  private final List<AutoCloseable> open = new ArrayList<>();

  /** The connections that hold a lock of their own throughout a round. */
  private final List<QueueClient> holders = new ArrayList<>();

  /** Returns whether a server has the kind of lock that a workload needs. */
  public static boolean supports(BenchTarget target, Workload workload) {
    return kind(workload) == QueueClient.Kind.MUTEX
        || (target.locksAsynchronously() && target.queues(kind(workload)));
  }

  private static QueueClient.Kind kind(Workload workload) {
    return workload == Workload.OVERLOAD_SEMAPHORE
        ? QueueClient.Kind.SEMAPHORE
        : QueueClient.Kind.MUTEX;
  }

  /** Prepares an overload workload. */
  public OverloadLoad(Row row, BenchTarget target, Consumer<String> progress) {
    this.row = row;
    this.target = target;
    this.progress = progress;
  }

  @Override
  public void warmUp(Duration length) throws InterruptedException {
    try {
      var arrivals = connect();
      var _ = arrivals.closedLoop(row.callers(), Duration.ZERO, length);
      arrivals.drain(MAX_RECOVERY);
    } finally {
      close();
    }
  }

  /** Connects for this round only, so that nothing of it disturbs the next server. */
  @Override
  public RoundResult round(Duration length) throws InterruptedException {
    try {
      return measure(connect(), length);
    } finally {
      close();
    }
  }

  private RoundResult measure(Arrivals arrivals, Duration length) throws InterruptedException {
    // The first timeouts, and what they cause, belong to the ramp.
    Duration ramp =
        length.compareTo(TIMEOUT.multipliedBy(2)) < 0 ? length : TIMEOUT.multipliedBy(2);
    progress.accept("capacity");
    double capacity = arrivals.closedLoop(row.callers(), ramp, length);
    arrivals.drain(MAX_RECOVERY);
    if (capacity == 0) {
      return RoundResult.failed("no call succeeded in the closed loop; raise --duration");
    }
    Map<Metric, Double> figures = new EnumMap<>(Metric.class);
    figures.put(Metric.CAPACITY, capacity);
    var errors = new ArrayList<String>();
    for (Step step : STEPS) {
      progress.accept(step.multiple + " times the capacity");
      Duration cpuBefore = ProcessUsage.ofThisProcess().cpu();
      var rates = arrivals.openLoop(step.multiple * capacity, ramp, length);
      double cpuNanos = (double) ProcessUsage.ofThisProcess().cpu().minus(cpuBefore).toNanos();
      var recovery = arrivals.timeToSucceed(MAX_RECOVERY);
      figures.put(step.offered, rates.offered());
      figures.put(step.successful, rates.successful());
      figures.merge(Metric.PEAK_CLIENT_CPU, cpuNanos / ramp.plus(length).toNanos(), Math::max);
      figures.merge(
          Metric.GRANT_AFTER_LOAD, recovery.orElse(MAX_RECOVERY).toNanos() / 1e6, Math::max);
      if (recovery.isEmpty()) {
        errors.add(
            "no call succeeded for %s s after %s times the capacity"
                .formatted(MAX_RECOVERY.toSeconds(), step.multiple));
      }
      arrivals.drain(MAX_RECOVERY);
    }
    if (!holders.isEmpty()) {
      long lost = holders.stream().mapToLong(QueueClient::leasesLost).sum();
      figures.put(Metric.LEASES_LOST, (double) lost);
      if (lost > 0) {
        errors.add(lost + " leases lost");
      }
    }
    figures.put(Metric.ERRORS, (double) errors.size());
    Optional<String> firstError = errors.stream().findFirst();
    return new RoundResult(figures, firstError);
  }

  private Arrivals connect() throws InterruptedException {
    String prefix = "overload-" + UUID.randomUUID().toString().substring(0, 8);
    try {
      if (target.queues(QueueClient.Kind.MUTEX)) {
        var unusedBystander = connectHolder(prefix);
      }
      TimedCalls calls = target.locksAsynchronously() ? asynchronous(prefix) : blocking();
      open.add(0, calls);
      boolean hot = row.workload() != Workload.OVERLOAD_FREE;
      return new Arrivals(calls, caller -> hot ? prefix : prefix + "-" + caller, TIMEOUT);
    } catch (InterruptedException | RuntimeException e) {
      throw e;
    } catch (Exception e) {
      throw new UnavailableException(
          "cannot connect to " + target.name() + ": " + e.getMessage(), e);
    }
  }

  private TimedCalls asynchronous(String prefix) throws Exception {
    var clients = new ArrayList<QueueClient>();
    while (clients.size() < row.connections()) {
      clients.add(connectHolder(prefix));
    }
    return new TimedCalls.Asynchronous(clients);
  }

  private TimedCalls blocking() throws Exception {
    var clients = new ArrayList<BenchClient>();
    while (clients.size() < row.connections()) {
      BenchClient client = target.connect();
      open.add(client);
      clients.add(client);
    }
    return new TimedCalls.Blocking(clients);
  }

  private QueueClient connectHolder(String prefix) throws Exception {
    QueueClient client = target.connectQueue(kind(row.workload()));
    open.add(client);
    holders.add(client);
    // Closing the client ends the hold.
    var _ = client.block(prefix + "-held-" + holders.size(), SETUP_TIMEOUT);
    return client;
  }

  @Override
  public void close() {
    open.forEach(Closeables::quietly);
    open.clear();
    holders.clear();
  }
}
