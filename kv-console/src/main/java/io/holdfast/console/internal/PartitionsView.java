package io.holdfast.console.internal;

import io.holdfast.election.Partitions.Owner;
import io.holdfast.election.internal.partition.PartitionReport;
import io.holdfast.kv.Bytes;
import io.holdfast.net.json.JsonBody;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;

/** The partitions of one bucket or of all, those without an owner first. */
final class PartitionsView {
  private record Line(PartitionReport set, PartitionReport.Row partition) {
    String name() {
      return set.set() + "/" + partition.name();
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
            .sorted(Comparator.comparing(line -> line.partition.owner() != null))
            .toList();
    return JsonBody.of(body -> query.page(body, lines, PartitionsView::line));
  }

  private static void line(JsonBody row, Line line) {
    row.text("name", line.name())
        .text("bucket", line.set.bucket())
        .text("state", line.partition.state().id())
        .text("assignee", line.partition.assignee());
    Owner owner = line.partition.owner();
    if (owner != null) {
      row.text("member", owner.member())
          .text("owner", owner.label())
          .text("token", owner.token().toString());
    }
  }
}
