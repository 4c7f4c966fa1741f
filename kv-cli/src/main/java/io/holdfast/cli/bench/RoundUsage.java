package io.holdfast.cli.bench;

import io.holdfast.cli.bench.load.Metric;
import io.holdfast.cli.bench.load.RoundResult;
import io.holdfast.cli.bench.machine.ProcessUsage;
import io.holdfast.cli.bench.target.BenchTarget;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;

/**
 * Measures the CPU and memory use of the server and clients during a round. Immutable.
 *
 * @param server the server's processes, or empty if unknown
 */
record RoundUsage(
    Optional<ProcessUsage> server,
    Map<Path, Long> switchesBefore,
    Duration serverBefore,
    Duration clientBefore,
    long beganNanos) {

  static RoundUsage begin(BenchTarget target) {
    Optional<ProcessUsage> server =
        target.pids().isEmpty() ? Optional.empty() : Optional.of(new ProcessUsage(target.pids()));
    return new RoundUsage(
        server,
        server.map(ProcessUsage::contextSwitches).orElse(Map.of()),
        server.map(ProcessUsage::cpu).orElse(Duration.ZERO),
        ProcessUsage.ofThisProcess().cpu(),
        System.nanoTime());
  }

  RoundResult addTo(RoundResult round) {
    double nanos = System.nanoTime() - beganNanos;
    ProcessUsage client = ProcessUsage.ofThisProcess();
    RoundResult result =
        round.with(Metric.CLIENT_CPU, client.cpu().minus(clientBefore).toNanos() / nanos);
    if (client.residentMiB().isPresent()) {
      result = result.with(Metric.CLIENT_MEMORY, client.residentMiB().getAsDouble());
    }
    if (server.isEmpty()) {
      return result;
    }
    ProcessUsage used = server.get();
    result = result.with(Metric.SERVER_CPU, used.cpu().minus(serverBefore).toNanos() / nanos);
    result = withCostPerOperation(result, used, nanos / 1e9);
    return used.residentMiB().isPresent()
        ? result.with(Metric.SERVER_MEMORY, used.residentMiB().getAsDouble())
        : result;
  }

  private RoundResult withCostPerOperation(RoundResult round, ProcessUsage used, double seconds) {
    double rate = round.figures().getOrDefault(Metric.RATE, 0.0);
    // A queue's rate covers only part of its round, so it reports its own costs.
    if (rate == 0 || round.figures().containsKey(Metric.SERVED)) {
      return round;
    }
    RoundResult result =
        round
            .with(Metric.CPU_PER_OPERATION, round.figure(Metric.SERVER_CPU) * 1e6 / rate)
            .with(Metric.CLIENT_CPU_PER_OPERATION, round.figure(Metric.CLIENT_CPU) * 1e6 / rate);
    long switches =
        used.contextSwitches().entrySet().stream()
            .mapToLong(
                thread -> thread.getValue() - switchesBefore.getOrDefault(thread.getKey(), 0L))
            .sum();
    return switches <= 0
        ? result
        : result.with(Metric.SWITCHES_PER_OPERATION, switches / seconds / rate);
  }
}
