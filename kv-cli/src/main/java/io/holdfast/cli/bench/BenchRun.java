package io.holdfast.cli.bench;

import io.holdfast.cli.bench.load.Load;
import io.holdfast.cli.bench.load.LoadOptions;
import io.holdfast.cli.bench.load.Loads;
import io.holdfast.cli.bench.load.Metric;
import io.holdfast.cli.bench.load.OverloadLoad;
import io.holdfast.cli.bench.load.QueueLoad;
import io.holdfast.cli.bench.load.RoundResult;
import io.holdfast.cli.bench.load.Row;
import io.holdfast.cli.bench.load.Workload;
import io.holdfast.cli.bench.machine.DiskBaseline;
import io.holdfast.cli.bench.machine.ProcessUsage;
import io.holdfast.cli.bench.report.Report;
import io.holdfast.cli.bench.report.RowReport;
import io.holdfast.cli.bench.report.ServerResult;
import io.holdfast.cli.bench.target.BenchTarget;
import io.holdfast.cli.bench.target.Durability;
import io.holdfast.cli.support.ProcessWorkspace;
import io.holdfast.kv.InvalidArgumentException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.HdrHistogram.Histogram;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs every row of a plan against every server. Rounds are interleaved in rotating order, so that
 * machine noise affects all servers alike. Not thread-safe.
 */
public final class BenchRun {
  private static final Logger logger = LoggerFactory.getLogger(BenchRun.class);
  private static final Duration DISK_SAMPLE = Duration.ofMillis(300);
  private static final Duration FIRST_SECONDS = Duration.ofSeconds(5);
  private static final Duration IDLE = Duration.ofSeconds(2);

  private final BenchPlan plan;
  private final ProcessWorkspace place;
  private final List<Contender> contenders;
  private final DiskBaseline disk;
  private final Progress progress;

  /** Creates a run. The first contender is the one that the others are compared with. */
  public BenchRun(
      BenchPlan plan,
      ProcessWorkspace place,
      List<Contender> contenders,
      DiskBaseline disk,
      Progress progress) {
    this.plan = plan;
    this.place = place;
    this.contenders = contenders;
    this.disk = disk;
    this.progress = progress;
  }

  /**
   * Measures and reports all rows.
   *
   * @return the number of failed operations
   */
  public long report(Report report) throws Exception {
    long errors = 0;
    for (Row row : plan.rows()) {
      RowReport done = measure(row);
      progress.clear();
      report.row(done);
      errors += done.servers().stream().mapToLong(ServerResult::errors).sum();
    }
    return errors;
  }

  private RowReport measure(Row row) throws Exception {
    DiskBaseline.Sample floor = disk.measure(DISK_SAMPLE);
    Map<Contender, List<RoundResult>> results =
        row.workload() == Workload.START ? starts() : loads(row);
    List<ServerResult> measured = new ArrayList<>();
    results.forEach((contender, rounds) ->
        measured.add(ServerResult.of(contender.name(), contender.durability(), rounds)));
    return new RowReport(row, floor, measured);
  }

  private Map<Contender, List<RoundResult>> loads(Row row) throws Exception {
    Map<Contender, Load> loads = new LinkedHashMap<>();
    Map<Contender, List<RoundResult>> results = none();
    try {
      for (Contender contender : contenders) {
        attempt(results, contender, own -> prepare(row, contender, loads, own));
      }
      interleave(
          results,
          List.copyOf(loads.keySet()),
          row.label(),
          contender -> round(row, contender, Objects.requireNonNull(loads.get(contender))));
      if (row.workload().headlines().contains(Metric.P99)) {
        for (var each : loads.entrySet()) {
          progress.show(row.label(), each.getKey().name(), "more samples");
          attempt(results, each.getKey(), own -> addSamples(each.getValue(), own));
        }
      }
      return results;
    } finally {
      loads.values().forEach(Load::close);
    }
  }

  private void addSamples(Load load, List<RoundResult> own) throws InterruptedException {
    long left = plan.extra().dividedBy(plan.round());
    while (left-- > 0 && samples(own) < ServerResult.P99_SAMPLES) {
      own.add(load.round(plan.round()).samplesOnly());
    }
  }

  private static long samples(List<RoundResult> rounds) {
    return rounds.stream()
        .flatMap(round -> round.latencies().stream())
        .mapToLong(Histogram::getTotalCount)
        .sum();
  }

  /** Users meet these seconds after every restart, and the warm-up hides them. */
  private RoundResult firstSeconds(BenchTarget target) throws Exception {
    var oneKey = new LoadOptions(1, plan.load().valueBytes(), 0);
    try (Load puts = Loads.prepare(new Row(Workload.PUT, 1, 1), target, oneKey)) {
      RoundResult first = puts.round(FIRST_SECONDS);
      return new RoundResult(
          Map.of(
              Metric.FIRST_RATE,
              first.figure(Metric.RATE),
              Metric.ERRORS,
              first.figure(Metric.ERRORS)),
          first.firstError());
    }
  }

  /** Prepares and warms up a load, unless the server does not support the workload. */
  private void prepare(
      Row row, Contender contender, Map<Contender, Load> loads, List<RoundResult> own)
      throws Exception {
    progress.show(row.label(), contender.name(), "warm-up");
    boolean fresh = !contender.isRunning();
    BenchTarget target = contender.start();
    if (fresh && plan.untilSteady()) {
      own.add(firstSeconds(target));
    }
    if (row.workload().watches() && !target.watches()) {
      return;
    }
    var queue = row.workload().queue();
    if ((queue.isPresent() && !target.queues(queue.get()))
        || !OverloadLoad.supports(target, row.workload())) {
      return;
    }
    Load load;
    if (queue.isPresent()) {
      load = new QueueLoad(row, target, plan.queueTimeout(), progress::detail);
    } else if (row.workload().overloads()) {
      load = new OverloadLoad(row, target, progress::detail);
    } else {
      load = Loads.prepare(row, target, plan.load());
    }
    loads.put(contender, load);
    if (plan.untilSteady() && queue.isEmpty() && !row.workload().overloads()) {
      var server = new ProcessUsage(target.pids());
      if (!WarmUp.untilSteady(
          load, () -> server.compiling().plus(ProcessUsage.ofThisProcess().compiling()))) {
        logger.warn(
            "{} was still warming up after a minute of '{}'", contender.name(), row.label());
      }
    } else if (!plan.warmUp().isZero()) {
      load.warmUp(plan.warmUp());
    }
  }

  private RoundResult round(Row row, Contender contender, Load load) throws Exception {
    boolean againstDisk =
        row.workload() == Workload.PUT
            && row.callers() == 1
            && contender.durability() == Durability.FSYNC;
    double diskRate = againstDisk ? disk.measure(DISK_SAMPLE).perSecond() : 0;
    var usage = RoundUsage.begin(contender.target());
    RoundResult result = usage.addTo(load.round(plan.round()));
    return againstDisk
        ? result.with(Metric.OF_DISK, result.figure(Metric.RATE) / diskRate)
        : result;
  }

  private Map<Contender, List<RoundResult>> starts() throws Exception {
    if (!plan.warmUp().isZero()) {
      // Warms up only the clients; this workload always starts fresh servers.
      var unmeasured =
          new StartProbe(
              place, 1, plan.load().valueBytes(), Duration.ZERO, Duration.ZERO, Duration.ZERO);
      for (Contender contender : contenders) {
        progress.show("start", contender.name(), "warm-up");
        warmUp(unmeasured, contender);
      }
    }
    var probe =
        new StartProbe(
            place, plan.startKeys(), plan.load().valueBytes(), IDLE, plan.warmUp(), plan.round());
    Map<Contender, List<RoundResult>> results = none();
    interleave(
        results,
        contenders,
        "start",
        contender -> probe.measure(contender.kind(), contender.nodes()));
    return results;
  }

  /** Runs an unmeasured probe. Failures are ignored here, since the measured rounds report them. */
  private static void warmUp(StartProbe probe, Contender contender) throws InterruptedException {
    try {
      probe.measure(contender.kind(), 1);
    } catch (InterruptedException | InvalidArgumentException e) {
      throw e;
    } catch (Exception e) {
      logger.debug("{} failed while warming up", contender.name(), e);
    }
  }

  private Map<Contender, List<RoundResult>> none() {
    Map<Contender, List<RoundResult>> results = new LinkedHashMap<>();
    contenders.forEach(contender -> results.put(contender, new ArrayList<>()));
    return results;
  }

  private interface OneRound {
    RoundResult of(Contender contender) throws Exception;
  }

  private void interleave(
      Map<Contender, List<RoundResult>> results, List<Contender> all, String label, OneRound one)
      throws Exception {
    for (int round = 0; round < plan.rounds(); round++) {
      for (int turn = 0; turn < all.size(); turn++) {
        Contender contender = all.get((round + turn) % all.size());
        progress.show(label, contender.name(), "round " + (round + 1) + " of " + plan.rounds());
        attempt(results, contender, own -> own.add(one.of(contender)));
      }
    }
  }

  private interface Step {
    void addTo(List<RoundResult> own) throws Exception;
  }

  /** Runs a step. A failure is recorded for that server only, so the others are still measured. */
  private void attempt(Map<Contender, List<RoundResult>> results, Contender contender, Step step)
      throws Exception {
    List<RoundResult> own = Objects.requireNonNull(results.get(contender));
    try {
      step.addTo(own);
    } catch (InterruptedException | InvalidArgumentException e) {
      throw e;
    } catch (Exception e) {
      if (contenders.size() == 1) {
        throw e;
      }
      own.add(RoundResult.failed(Objects.requireNonNullElse(e.getMessage(), e.toString())));
    }
  }
}
