package io.holdfast.cli.settings;

import io.holdfast.cli.support.ClientOptions;
import io.holdfast.cli.support.ExitCode;
import io.holdfast.cli.support.Fields;
import io.holdfast.cli.support.Json;
import io.holdfast.cli.support.Table;
import io.holdfast.cli.support.TerminalText;
import io.holdfast.config.Fleet;
import io.holdfast.config.InstanceReport;
import io.holdfast.config.Rollout;
import io.holdfast.config.StagedChange;
import io.holdfast.config.internal.rollout.InstanceReports;
import io.holdfast.kv.KeyValueStore;
import java.io.PrintWriter;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** Shows which instances run which revision. */
@Command(
    name = "status",
    description = {
      "Show each instance's revision and rejected values.",
      "Lists only views that have an instance name. A crashed instance stays listed for 90 seconds."
    })
final class StatusCommand implements Callable<Integer> {
  @Spec private CommandSpec spec;
  @Mixin private ClientOptions client;

  @Parameters(index = "0", paramLabel = "BUCKET", description = "Name of the bucket.")
  private String bucket;

  @Option(names = "--json", description = "Print one JSON object per line.")
  private boolean json;

  @Override
  public Integer call() throws Exception {
    return client.call(this::show);
  }

  private int show(KeyValueStore store) throws InterruptedException {
    Fleet fleet = Fleet.of(store, bucket);
    Optional<StagedChange> staged = Rollout.on(store.bucket(bucket)).staged();
    Map<String, List<String>> restarts = InstanceReports.needingRestart(store, bucket);
    Map<String, List<String>> failed = InstanceReports.failedBeans(store, bucket);
    PrintWriter out = spec.commandLine().getOut();
    if (json) {
      out.println(Json.line(fields(fleet, staged, restarts, failed)));
    } else {
      print(fleet, staged, restarts, failed, out);
    }
    out.flush();
    if (staged.isPresent()) {
      StagedWarning.ofNewerChanges(spec.commandLine().getErr(), store.bucket(bucket), staged.get());
    }
    return ExitCode.DONE;
  }

  private static void print(
      Fleet fleet,
      Optional<StagedChange> staged,
      Map<String, List<String>> restarts,
      Map<String, List<String>> failed,
      PrintWriter out) {
    long current =
        fleet.instances().stream()
            .filter(each -> fleet.isCurrent(each) && !failed.containsKey(each.instance().name()))
            .count();
    long refusing = fleet.instances().stream().filter(each -> !each.refusals().isEmpty()).count();
    out.println(
        "revision "
            + fleet.revision()
            + ": "
            + current
            + " of "
            + fleet.instances().size()
            + " instances up to date"
            + (refusing == 0
                ? ""
                : ", " + refusing + (refusing == 1 ? " rejects a value" : " reject a value"))
            + (failed.isEmpty() ? "" : ", " + failed.size() + " failed to refresh")
            + (restarts.isEmpty()
                ? ""
                : ", "
                    + restarts.size()
                    + (restarts.size() == 1 ? " needs" : " need")
                    + " a restart"));
    staged.ifPresent(change -> out.println(TerminalText.line(text(change))));
    for (InstanceReport each : fleet.instances()) {
      List<String> beans = failed.getOrDefault(each.instance().name(), List.of());
      String status =
          "revision "
              + each.revision()
              + ", "
              + (fleet.isCurrent(each) && !beans.isEmpty()
                  ? "refresh failed"
                  : stateLabel(fleet, each))
              + (each.staged() > 0 ? ", sees the staged change" : "");
      out.println(TerminalText.line(Table.NAMED.row(each.instance().name(), status)));
      each.refusals()
          .forEach((name, why) ->
              out.println(
                  TerminalText.line("  rejects revision " + why.revision() + ": " + why.reason())));
      for (String bean : beans) {
        out.println(
            TerminalText.line(
                "  failed to refresh bean '" + bean + "': check the log before a restart"));
      }
      List<String> keys = restarts.get(each.instance().name());
      if (keys != null) {
        out.println(TerminalText.line("  needs a restart to apply " + String.join(", ", keys)));
      }
    }
  }

  private static String text(StagedChange change) {
    return StageCommand.text(change.revision(), change.audience())
        + ": "
        + String.join(", ", change.values().keySet())
        + (change.withdrawn().isEmpty() ? "" : "; withdrawn because " + change.withdrawn());
  }

  private static String stateLabel(Fleet fleet, InstanceReport each) {
    return switch (each.state()) {
      case LOADING -> "loading";
      case RESTORED -> "using its local copy";
      case STALE -> "cannot read the bucket";
      case CURRENT -> fleet.isCurrent(each) ? "current" : "behind";
      case CLOSED -> "closed";
    };
  }

  private Map<String, Object> fields(
      Fleet fleet,
      Optional<StagedChange> staged,
      Map<String, List<String>> restarts,
      Map<String, List<String>> failed) {
    var fields = new Fields();
    fields.put("bucket", bucket);
    fields.put("revision", fleet.revision());
    fields.put(
        "instances",
        fleet.instances().stream().map(each -> fields(each, restarts, failed)).toList());
    staged.ifPresent(change -> fields.put("staged", fields(change)));
    return fields;
  }

  private static Map<String, Object> fields(StagedChange change) {
    var fields = new Fields();
    fields.put("revision", change.revision());
    fields.put("percent", change.audience().percent());
    fields.put("labels", change.audience().labels());
    fields.put("keys", change.values().keySet());
    if (!change.withdrawn().isEmpty()) {
      fields.put("withdrawn", change.withdrawn());
    }
    return fields;
  }

  private static Map<String, Object> fields(
      InstanceReport each, Map<String, List<String>> restarts, Map<String, List<String>> failed) {
    var fields = new Fields();
    fields.put("instance", each.instance().name());
    fields.put("labels", each.instance().labels());
    fields.put("revision", each.revision());
    fields.put("state", each.state().name().toLowerCase(Locale.ROOT));
    fields.put("staged", each.staged());
    var refusals = new Fields();
    each.refusals()
        .forEach((name, why) ->
            refusals.put(name, Map.of("revision", why.revision(), "reason", why.reason())));
    fields.put("refusals", refusals);
    List<String> keys = restarts.get(each.instance().name());
    if (keys != null) {
      fields.put("needsRestart", keys);
    }
    List<String> beans = failed.get(each.instance().name());
    if (beans != null) {
      fields.put("failedBeans", beans);
    }
    return fields;
  }
}
