package io.holdfast.console.internal.inspect;

import io.holdfast.config.Fleet;
import io.holdfast.config.InstanceReport;
import io.holdfast.config.StagedChange;
import io.holdfast.config.internal.history.BucketHistory;
import io.holdfast.console.internal.inspect.Problem.Kind;
import io.holdfast.kv.Bucket;
import io.holdfast.kv.CompactedException;
import io.holdfast.kv.UnauthorisedException;
import io.holdfast.kv.Waiting;
import io.holdfast.kv.watch.KeyFilter;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Finds the rejected values and the withdrawn rollout of a configuration bucket. */
final class ConfigProblems {
  private static final Pattern BLAMED_KEY = Pattern.compile("'([\\w./-]+)' is ");

  private ConfigProblems() {}

  /** Returns one problem per rejected value, however many instances reject it. */
  static List<Problem> of(String bucket, Buckets buckets) throws InterruptedException {
    ConfigReport report = ConfigReport.read(buckets, bucket);
    var rejecting = new TreeMap<String, List<InstanceReport>>();
    for (InstanceReport instance : report.instances()) {
      for (String name : instance.refusals().keySet()) {
        rejecting.computeIfAbsent(name, key -> new ArrayList<>()).add(instance);
      }
    }
    var problems = new ArrayList<Problem>();
    boolean mayRollBack = report.instances().stream().anyMatch(each -> !each.accepted().isEmpty());
    BucketHistory history = mayRollBack ? history(buckets, bucket) : null;
    rejecting.forEach(
        (name, instances) -> problems.add(rejected(bucket, report, name, instances, history)));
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

  /** Returns null if the bucket keeps no earlier values, or if they cannot be read. */
  private static @Nullable BucketHistory history(Buckets buckets, String name)
      throws InterruptedException {
    try {
      Bucket bucket = buckets.open(name);
      return bucket.status().config().history() > 1 ? Waiting.on(BucketHistory.of(bucket)) : null;
    } catch (UnauthorisedException | CompactedException unreadable) {
      return null;
    }
  }

  private static Problem rejected(
      String bucket,
      ConfigReport report,
      String name,
      List<InstanceReport> instances,
      @Nullable BucketHistory history) {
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
    // The name is a key, or the prefix of a record's keys.
    List<String> filters = name.isEmpty() ? List.of(">") : List.of(name, name + ".>");
    OptionalLong accepted = oldestAccepted(name, instances);
    OptionalLong revision =
        history == null || accepted.isEmpty()
            ? OptionalLong.empty()
            : history.lastRevisionLike(accepted.getAsLong(), KeyFilter.of(filters));
    if (revision.isEmpty()) {
      return problem(
          Kind.SETTING_REJECTED,
          bucket,
          name,
          summary,
          "Set a valid value",
          "set " + target + " " + assignments(name, rejection.reason()));
    }
    return problem(
        Kind.SETTING_REJECTED,
        bucket,
        name,
        summary,
        "Set a valid value, or restore the last accepted one",
        "rollback %s %d %s"
            .formatted(
                target,
                revision.getAsLong(),
                filters.stream().map(Problem::quote).collect(Collectors.joining(" "))));
  }

  /** Prefers a stored value to a default, which an instance also has after a restart. */
  private static OptionalLong oldestAccepted(String name, List<InstanceReport> instances) {
    List<Long> known =
        instances.stream().flatMap(each -> Stream.ofNullable(each.accepted().get(name))).toList();
    OptionalLong stored = known.stream().mapToLong(Long::longValue).filter(each -> each > 0).min();
    return stored.isEmpty() && known.size() == instances.size() ? OptionalLong.of(0) : stored;
  }

  /** Names the keys of a record that the reason blames, or else the value's own key. */
  private static String assignments(String name, String reason) {
    String prefix = name.isEmpty() ? "" : name + ".";
    List<String> blamed =
        BLAMED_KEY
            .matcher(reason)
            .results()
            .map(match -> match.group(1))
            .filter(key -> key.startsWith(prefix))
            .distinct()
            .toList();
    return (blamed.isEmpty() ? List.of(name.isEmpty() ? "KEY" : name) : blamed)
        .stream().map(key -> Problem.quote(key) + "=VALUE").collect(Collectors.joining(" "));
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
