package io.holdfast.console.internal;

import io.holdfast.config.Fleet;
import io.holdfast.config.InstanceReport;
import io.holdfast.config.StagedChange;
import io.holdfast.config.internal.rollout.InstanceReports;
import io.holdfast.config.internal.rollout.StagedChanges;
import io.holdfast.config.internal.rollout.StagedKeys;
import io.holdfast.console.internal.inspect.ConfigReport;
import io.holdfast.console.internal.inspect.Problems;
import io.holdfast.kv.Bytes;
import io.holdfast.kv.InvalidArgumentException;
import io.holdfast.kv.UnauthorisedException;
import io.holdfast.kv.Waiting;
import io.holdfast.net.json.JsonBody;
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
    var fleet = new Fleet(revision, report.instances());
    List<InstanceReport> rows =
        fleet.instances().stream()
            .filter(each -> query.matches(each.instance().name()))
            .sorted(
                Comparator.comparing((InstanceReport each) -> each.refusals().isEmpty())
                    .thenComparing(each -> report.failedBeansOf(each).isEmpty())
                    .thenComparing(fleet::isCurrent))
            .toList();
    StagedChange staged = report.staged();
    List<String> hidden =
        staged == null || !staged.withdrawn().isEmpty() ? List.of() : hidden(query, staged);
    return JsonBody.of(body -> {
      query.page(body, rows, (row, each) -> instance(row, each, fleet, report));
      body.text("revision", Long.toString(revision))
          .number("instances", fleet.instances().size())
          .number(
              "current",
              fleet.instances().stream().filter(each -> isUpToDate(each, fleet, report)).count())
          .number(
              "rejecting",
              fleet.instances().stream().filter(each -> !each.refusals().isEmpty()).count())
          .number("malformed", report.malformed());
      if (staged != null) {
        body.object("staged", out -> staged(out.texts("hidden", hidden), staged, fleet));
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

  /** After a rejection or a failed refresh, an instance does not run the revision it has seen. */
  private static boolean isUpToDate(InstanceReport report, Fleet fleet, ConfigReport all) {
    return fleet.isCurrent(report)
        && report.refusals().isEmpty()
        && all.failedBeansOf(report).isEmpty();
  }

  private static void instance(JsonBody row, InstanceReport report, Fleet fleet, ConfigReport all) {
    row.text("name", report.instance().name())
        .texts("labels", labels(report.instance().labels()))
        .text("revision", Long.toString(report.revision()))
        .text("state", report.state().name())
        .flag("current", isUpToDate(report, fleet, all))
        .flag("behind", !fleet.isCurrent(report))
        .flag("staged", report.staged() > 0)
        .texts("failedBeans", all.failedBeansOf(report))
        .objects(
            "rejected",
            report.refusals().values(),
            (out, why) ->
                out.text("revision", Long.toString(why.revision()))
                    .text("reason", Problems.message(why.reason())));
  }

  private static void staged(JsonBody out, StagedChange change, Fleet fleet) {
    out.text("revision", Long.toString(change.revision()))
        .number("percent", change.audience().percent())
        .texts("labels", labels(change.audience().labels()))
        .text("withdrawn", Problems.message(change.withdrawn()))
        .number(
            "seenBy",
            fleet.instances().stream().filter(each -> each.staged() == change.revision()).count())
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
