package io.holdfast.cli.bench.report;

import io.holdfast.cli.bench.load.Metric;
import io.holdfast.cli.bench.load.Row;
import io.holdfast.cli.bench.machine.DiskBaseline;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/**
 * All servers' results for one row, measured in interleaved rounds.
 *
 * @param disk the disk's raw sync rate just before the row
 * @param servers the results, with Holdfast first
 */
public record RowReport(Row row, DiskBaseline.Sample disk, List<ServerResult> servers) {

  public RowReport {
    servers = List.copyOf(servers);
  }

  /** Returns the metrics shown in a comparison. */
  public List<Metric> headlines() {
    var shown = new ArrayList<>(row.workload().headlines());
    if (servers.get(0).figure(Metric.OF_DISK).isPresent()) {
      shown.add(Metric.OF_DISK);
    }
    if (servers.get(0).figure(Metric.FIRST_RATE).isPresent()) {
      shown.add(Metric.FIRST_RATE);
    }
    return shown;
  }

  /**
   * Divides the first server's value by that of {@code other}, per round. Returns empty for the
   * first server itself, a missing value or a zero divisor.
   */
  public Optional<Summary> ratio(Metric figure, ServerResult other) {
    return ratio(other, server -> server.figure(figure));
  }

  Optional<Summary> ratio(ServerResult other, Function<ServerResult, Optional<Summary>> figure) {
    ServerResult ours = servers.get(0);
    return ours.equals(other)
        ? Optional.empty()
        : figure
            .apply(ours)
            .flatMap(mine -> figure.apply(other).map(theirs -> mine.dividedBy(theirs)))
            .filter(ratio -> ratio.rounds().stream().allMatch(Double::isFinite));
  }

  /** Returns the first-column label for {@code figure}. */
  public String label(Metric figure) {
    return switch (figure) {
      case RATE -> row.label() + rateUnit();
      case FIRST_RATE, START, IDLE_MEMORY, IDLE_CPU, IDLE_THREADS, LOADED_MEMORY, RECOVERY ->
          figure.label();
      default -> row.label() + ": " + figure.label();
    };
  }

  private String rateUnit() {
    return switch (row.workload()) {
      case CONTENDED_LOCK -> ": hand-offs";
      case ELECTION -> ": leaders";
      case FAN_OUT -> ": events";
      case QUEUE_MUTEX, QUEUE_SEMAPHORE, QUEUE_READERS -> ": grants";
      default -> "";
    };
  }
}
