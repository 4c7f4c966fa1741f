package io.holdfast.console.internal;

import io.holdfast.console.internal.inspect.Problems;
import io.holdfast.election.Partitions.Owner;
import io.holdfast.election.internal.partition.PartitionReport;
import io.holdfast.election.internal.partition.Trouble;
import io.holdfast.kv.Bytes;
import io.holdfast.net.internal.json.JsonBody;
import java.time.Instant;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** The partitions of one bucket or of all, those that need attention first. */
final class PartitionsView {
  private static final int MAX_COUNTS = 20;

  private record Line(PartitionReport set, PartitionReport.Row partition) {
    String name() {
      return set.set() + "/" + partition.name();
    }

    /** Returns the cause of its trouble, or else its state. */
    String condition() {
      Trouble trouble = partition.trouble();
      return trouble == null ? partition.state().id() : trouble.cause().id();
    }
  }

  private PartitionsView() {}

  static Bytes all(Query query) throws InterruptedException {
    String bucket = query.parameter("bucket");
    List<PartitionReport> sets =
        bucket.isEmpty()
            ? query.partitions(Instant.now())
            : PartitionReport.of(
                bucket, query.entries(PartitionReport.FILTERS).items(), Instant.now());
    List<Line> lines =
        sets.stream()
            .flatMap(set -> set.partitions().stream().map(partition -> new Line(set, partition)))
            .filter(line -> query.matches(line.name()))
            .sorted(
                Comparator.comparing((Line line) -> line.partition.trouble() == null)
                    .thenComparing(line -> line.partition.owner() != null)
                    .thenComparing(line -> line.partition.state() == PartitionReport.State.OWNED))
            .toList();
    var states = new HashMap<String, Long>();
    var owners = new HashMap<String, Long>();
    var labels = new HashMap<String, String>();
    for (Line line : lines) {
      states.merge(line.condition(), 1L, Long::sum);
      Owner owner = line.partition.owner();
      if (owner != null) {
        owners.merge(owner.label(), 1L, Long::sum);
        labels.put(owner.member(), owner.label());
      }
    }
    return JsonBody.of(body -> {
      counts(body, "states", states);
      counts(body.number("ownerCount", owners.size()), "owners", owners);
      query.page(body, lines, (row, line) -> line(row, line, labels));
    });
  }

  /** Writes the highest counts. */
  private static void counts(JsonBody body, String field, Map<String, Long> counts) {
    body.objects(
        field,
        counts.entrySet().stream()
            .sorted(
                Map.Entry.<String, Long>comparingByValue()
                    .reversed()
                    .thenComparing(Map.Entry::getKey))
            .limit(MAX_COUNTS)
            .toList(),
        (row, each) -> row.text("name", each.getKey()).number("partitions", each.getValue()));
  }

  private static void line(JsonBody row, Line line, Map<String, String> labels) {
    row.text("name", line.name())
        .text("bucket", line.set.bucket())
        .text("state", line.partition.state().id())
        .text("assignee", line.partition.assignee())
        .text("assigneeOwner", labels.getOrDefault(line.partition.assignee(), ""));
    Trouble trouble = line.partition.trouble();
    if (trouble != null) {
      row.text("problem", trouble.cause().id()).text("reason", Problems.message(trouble.reason()));
    }
    Owner owner = line.partition.owner();
    if (owner != null) {
      row.text("member", owner.member())
          .text("owner", owner.label())
          .text("token", owner.token().toString());
    }
  }
}
