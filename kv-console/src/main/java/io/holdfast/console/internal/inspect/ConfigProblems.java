package io.holdfast.console.internal.inspect;

import io.holdfast.config.Fleet;
import io.holdfast.config.InstanceReport;
import io.holdfast.config.StagedChange;
import io.holdfast.console.internal.inspect.Problem.Kind;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;

/** Finds the rejected values and the withdrawn rollout of a configuration bucket. */
final class ConfigProblems {
  private ConfigProblems() {}

  /** Returns one problem per rejected value, however many instances reject it. */
  static List<Problem> of(String bucket, ConfigReport report) {
    var rejecting = new TreeMap<String, List<InstanceReport>>();
    for (InstanceReport instance : report.instances()) {
      for (String name : instance.refusals().keySet()) {
        rejecting.computeIfAbsent(name, key -> new ArrayList<>()).add(instance);
      }
    }
    var problems = new ArrayList<Problem>();
    rejecting.forEach((name, instances) -> problems.add(rejected(bucket, report, name, instances)));
    StagedChange staged = report.staged();
    if (staged != null && !staged.withdrawn().isEmpty()) {
      problems.add(
          problem(
              Kind.ROLLOUT_WITHDRAWN,
              bucket,
              "",
              "The staged change was withdrawn because " + Problems.message(staged.withdrawn()),
              "Discard it",
              "drop " + Problem.argument(bucket)));
    }
    return problems;
  }

  private static Problem rejected(
      String bucket, ConfigReport report, String name, List<InstanceReport> instances) {
    var rejection = Objects.requireNonNull(instances.get(0).refusals().get(name));
    String summary =
        "%s is rejected by %d of %d instances: %s"
            .formatted(
                name.isEmpty() ? "The configuration" : "Setting '" + name + "'",
                instances.size(),
                report.instances().size(),
                Problems.message(rejection.reason()));
    StagedChange staged = report.staged();
    String target = Problem.argument(bucket);
    if (staged != null
        && rejection.revision() >= staged.revision()
        && !new Fleet(0, instances).refusalsOf(staged).isEmpty()) {
      return problem(
          Kind.SETTING_REJECTED,
          bucket,
          name,
          summary,
          "Discard the staged change",
          "drop " + target);
    }
    if (!report.mayRollBack() || rejection.revision() <= 1) {
      return problem(
          Kind.SETTING_REJECTED,
          bucket,
          name,
          summary,
          "Set a valid value",
          "set " + target + " " + (name.isEmpty() ? "KEY" : Problem.quote(name)) + "=VALUE");
    }
    // The name is a key, or the prefix of a record's keys.
    String filters =
        name.isEmpty() ? "" : " " + Problem.quote(name) + " " + Problem.quote(name + ".>");
    return problem(
        Kind.SETTING_REJECTED,
        bucket,
        name,
        summary,
        "Set a valid value, or restore the previous one",
        "rollback " + target + " " + (rejection.revision() - 1) + filters);
  }

  private static Problem problem(
      Kind kind, String bucket, String name, String summary, String remedy, String arguments) {
    return new Problem(
        kind,
        bucket,
        name,
        summary,
        remedy,
        "holdfast config " + arguments,
        Map.of("view", "config", "bucket", bucket));
  }
}
