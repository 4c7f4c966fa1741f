package io.holdfast.console.internal;

import io.holdfast.config.InstanceReport;
import io.holdfast.config.StagedChange;
import io.holdfast.config.internal.rollout.InstanceReports;
import io.holdfast.config.internal.rollout.InstanceStatus;
import io.holdfast.config.internal.rollout.StagedChanges;
import io.holdfast.config.internal.rollout.StagedKeys;
import io.holdfast.console.internal.inspect.ConfigReport;
import io.holdfast.console.internal.inspect.Problems;
import io.holdfast.kv.Bytes;
import io.holdfast.kv.InvalidArgumentException;
import io.holdfast.kv.UnauthorisedException;
import io.holdfast.kv.Waiting;
import io.holdfast.net.internal.json.JsonBody;
import java.util.Comparator;
import java.util.List;
import java.util.Map;

/** The instances of a configuration bucket, the values they reject, and its staged change. */
final class FleetView {
  private FleetView() {}

  static Bytes render(Query query) throws InterruptedException {
    String bucket = query.parameter("bucket");
    // Read the revision first, so that a concurrent write cannot make instances appear behind.
    long revision = query.readable(List.of(StagedChanges.KEY)).status().lastRevision();
    query.requireRead(InstanceReports.bucketName(bucket), List.of(">"));
    ConfigReport report = ConfigReport.read(query, bucket);
    List<InstanceStatus> rows =
        report.statuses().stream()
            .filter(each -> query.matches(each.name()))
            .sorted(
                Comparator.comparing((InstanceStatus each) -> !each.rejects())
                    .thenComparing(each -> !each.isTroubled())
                    .thenComparing(each -> each.hasReached(revision)))
            .toList();
    StagedChange staged = report.staged();
    List<String> hidden =
        staged == null || !staged.withdrawn().isEmpty() ? List.of() : hidden(query, staged);
    return JsonBody.of(body -> {
      query.page(body, rows, (row, each) -> instance(row, each, revision));
      body.text("revision", Long.toString(revision))
          .number("instances", report.statuses().size())
          .number("current", report.count(each -> each.isUpToDate(revision)))
          .number("rejecting", report.count(InstanceStatus::rejects))
          .number("malformed", report.malformed());
      if (staged != null) {
        body.object("staged", out -> staged(out.texts("hidden", hidden), staged, report));
      }
    });
  }

  /** Returns the staged keys that have a newer stored value, if the user may read them. */
  private static List<String> hidden(Query query, StagedChange staged) throws InterruptedException {
    try {
      return Waiting.on(StagedKeys.read(query.open(query.parameter("bucket")), staged)).changed();
    } catch (UnauthorisedException | InvalidArgumentException unreadable) {
      return List.of();
    }
  }

  private static void instance(JsonBody row, InstanceStatus status, long revision) {
    InstanceReport report = status.report();
    row.text("name", status.name())
        .texts("labels", labels(report.instance().labels()))
        .text("revision", Long.toString(report.revision()))
        .text("verdict", status.verdict(revision))
        .flag("current", status.isUpToDate(revision))
        .flag("staged", report.staged() > 0)
        .texts("failedBeans", status.failedBeans())
        .texts("needsRestart", status.needRestart())
        .objects(
            "rejected",
            report.refusals().values(),
            (out, why) ->
                out.text("revision", Long.toString(why.revision()))
                    .text("reason", Problems.message(why.reason())));
  }

  private static void staged(JsonBody out, StagedChange change, ConfigReport report) {
    out.text("revision", Long.toString(change.revision()))
        .number("percent", change.audience().percent())
        .texts("labels", labels(change.audience().labels()))
        .text("withdrawn", Problems.message(change.withdrawn()))
        .number("seenBy", report.count(each -> each.report().staged() == change.revision()))
        .objects(
            "changes",
            change.values().entrySet(),
            (row, each) -> {
              row.text("key", each.getKey());
              each.getValue()
                  .ifPresent(text ->
                      ValuePreview.write(row, each.getKey(), Bytes.utf8(text), ValuePreview.SHORT));
            });
  }

  private static List<String> labels(Map<String, String> labels) {
    return labels.entrySet().stream().map(each -> each.getKey() + "=" + each.getValue()).toList();
  }
}
