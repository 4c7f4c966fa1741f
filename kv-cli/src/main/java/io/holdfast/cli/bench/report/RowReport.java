package io.holdfast.cli.bench.report;

import io.holdfast.cli.bench.load.Figure;
import io.holdfast.cli.bench.load.Row;
import io.holdfast.cli.bench.machine.DiskFloor;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * All servers' results for one row, measured in interleaved rounds.
 *
 * @param disk the disk's raw sync rate just before the row
 * @param servers the results, with Holdfast first
 */
public record RowReport(Row row, DiskFloor.Sample disk, List<Measured> servers) {

  public RowReport {
    servers = List.copyOf(servers);
  }

  /** Returns the metrics shown in a comparison. */
  public List<Figure> headlines() {
    var shown = new ArrayList<>(row.workload().headlines());
    if (servers.get(0).figure(Figure.OF_DISK).isPresent()) {
      shown.add(Figure.OF_DISK);
    }
    return shown;
  }

  /**
   * Divides the first server's value by that of {@code other}, per round. Returns empty for the
   * first server itself, a missing value or a zero divisor.
   */
  public Optional<Summary> ratio(Figure figure, Measured other) {
    Measured ours = servers.get(0);
    return ours.equals(other)
        ? Optional.empty()
        : ours.figure(figure)
            .flatMap(mine -> other.figure(figure).map(theirs -> mine.dividedBy(theirs)))
            .filter(ratio -> ratio.rounds().stream().allMatch(Double::isFinite));
  }

  /** Returns the first-column label for {@code figure}. */
  public String words(Figure figure) {
    return switch (figure) {
      case RATE -> row.words() + rateUnit();
      case START, IDLE_MEMORY, LOADED_MEMORY, RECOVERY -> figure.words();
      default -> row.words() + ": " + figure.words();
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
