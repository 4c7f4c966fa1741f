package io.holdfast.console.internal.inspect;

import io.holdfast.election.internal.partition.PartitionReport;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Finds the partitions of a set that have no owner. */
final class PartitionProblems {
  private static final int MAX_NAMED = 3;

  private PartitionProblems() {}

  static Optional<Problem> of(PartitionReport set) {
    List<String> unowned = set.in(PartitionReport.State.UNOWNED);
    if (unowned.isEmpty()) {
      return Optional.empty();
    }
    String names = String.join("', '", unowned.subList(0, Math.min(MAX_NAMED, unowned.size())));
    return Optional.of(
        new Problem(
            Problem.Kind.PARTITION_NO_OWNER,
            set.bucket(),
            set.set(),
            "Partition set '%s': no owner for %d of %d, such as '%s'"
                .formatted(set.set(), unowned.size(), set.partitions().size(), names),
            set.hasWorker()
                ? "Check the logs of the workers to which they are assigned; list those"
                : "Start a worker, or forget a retired set with 'holdfast partition rm'; list its partitions",
            "holdfast partition ls --bucket=%s %s"
                .formatted(set.bucket(), Problem.argument(set.set())),
            Map.of("view", "partitions", "bucket", set.bucket())));
  }
}
