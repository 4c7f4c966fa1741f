package io.holdfast.console.internal.inspect;

import io.holdfast.config.ConfigChange;
import io.holdfast.config.ConfigDiff;
import io.holdfast.config.Fleet;
import io.holdfast.config.InstanceReport;
import io.holdfast.config.StagedChange;
import io.holdfast.config.internal.history.BucketHistory;
import io.holdfast.config.internal.rollout.InstanceStatus;
import io.holdfast.config.internal.rollout.StagedKeys;
import io.holdfast.console.internal.inspect.Problem.Kind;
import io.holdfast.kv.Bucket;
import io.holdfast.kv.CompactedException;
import io.holdfast.kv.Entry;
import io.holdfast.kv.UnauthorisedException;
import io.holdfast.kv.Waiting;
import io.holdfast.kv.watch.KeyFilter;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Finds the rejected or unapplied values and the troubled rollout of a configuration bucket. */
final class ConfigProblems {
  private static final int MAX_NAMED = 3;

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
    rejecting.forEach((name, instances) ->
        problems.add(
            rejected(bucket, report, name, instances, history)
                .withSince(rejectedSince(name, instances, history))));
    unapplied(
            Kind.REFRESH_FAILED,
            bucket,
            report,
            InstanceStatus::failedBeans,
            "The refresh of %s failed on %s",
            "New instances may not start, so read their log and correct the setting")
        .ifPresent(problems::add);
    unapplied(
            Kind.RESTART_NEEDED,
            bucket,
            report,
            InstanceStatus::needRestart,
            "The change of %s needs a restart of %s",
            "Restart them")
        .ifPresent(problems::add);
    StagedChange staged = report.staged();
    if (staged != null && !staged.withdrawn().isEmpty()) {
      problems.add(
          problem(
                  Kind.ROLLOUT_WITHDRAWN,
                  bucket,
                  "",
                  "The staged change was withdrawn because " + Problems.message(staged.withdrawn()),
                  "Discard it",
                  "drop " + Problem.argument(bucket))
              .withSince(report.stagedAt()));
    } else if (staged != null) {
      StagedKeys stored = Waiting.on(StagedKeys.read(buckets.open(bucket), staged));
      List<String> hidden = stored.changed();
      if (!hidden.isEmpty()) {
        problems.add(
            problem(
                    Kind.ROLLOUT_HIDES_CHANGE,
                    bucket,
                    "",
                    "The staged change hides a newer change of "
                        + names(hidden)
                        + " from its instances",
                    "Keep the newer change with 'config drop', or replace it with 'config promote --force'; see the instances",
                    "status " + Problem.argument(bucket))
                .withSince(
                    Collections.min(
                        hidden.stream()
                            .map(key ->
                                Objects.requireNonNull(stored.lastChanges().get(key)).created())
                            .toList())));
      }
    }
    return problems;
  }

  /** Returns one problem for all instances that name something which they have not applied. */
  private static Optional<Problem> unapplied(
      Kind kind,
      String bucket,
      ConfigReport report,
      Function<InstanceStatus, List<String>> what,
      String summary,
      String remedy) {
    var affected = report.statuses().stream().filter(each -> !what.apply(each).isEmpty()).toList();
    if (affected.isEmpty()) {
      return Optional.empty();
    }
    var named = affected.stream().flatMap(each -> what.apply(each).stream()).distinct().toList();
    String instances =
        "%s of %s instances (%s)"
            .formatted(
                affected.size(),
                report.statuses().size(),
                names(affected.stream().map(InstanceStatus::name).toList()));
    return Optional.of(
        problem(
            kind,
            bucket,
            "",
            summary.formatted(Problems.message(names(named)), instances),
            remedy + "; see the instances",
            "status " + Problem.argument(bucket)));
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
        "%s is rejected by %s of %s instances (%s): %s"
            .formatted(
                name.isEmpty() ? "The configuration" : "Setting '" + name + "'",
                instances.size(),
                report.instances().size(),
                names(instances.stream().map(each -> each.instance().name()).toList()),
                Problems.message(rejection.reason()));
    StagedChange staged = report.staged();
    String target = Problem.argument(bucket);
    boolean isStaged = staged != null && rejectsStaged(instances, name, staged);
    // After a later write, either the staged or the newer value may be the invalid one.
    if (staged != null && isStaged && rejection.revision() == staged.revision()) {
      return problem(
          Kind.SETTING_REJECTED,
          bucket,
          name,
          summary,
          "Discard the staged change",
          "drop " + target);
    }
    // If an instance accepts the value, the fault may be in the others, and it must keep the value.
    ConfigDiff back =
        isStaged || history == null || instances.size() < report.instances().size()
            ? null
            : restoration(name, instances, history);
    if (back == null) {
      return problem(
          Kind.SETTING_REJECTED,
          bucket,
          name,
          summary,
          "Correct those instances, or write a valid value with 'config set'; see what each rejects",
          "status " + target);
    }
    List<String> keys = back.changes().stream().map(ConfigChange::key).toList();
    return problem(
        Kind.SETTING_REJECTED,
        bucket,
        name,
        summary,
        "Set a valid value, or restore the last accepted value of " + String.join(", ", keys),
        "rollback %s %s %s"
            .formatted(
                target,
                back.to(),
                (keys.get(0).startsWith("-") && !bucket.startsWith("-") ? "-- " : "")
                    + keys.stream().map(Problem::quote).collect(Collectors.joining(" "))));
  }

  /** Returns when the rejected value was written, if the history has it. */
  private static @Nullable Instant rejectedSince(
      String name, List<InstanceReport> instances, @Nullable BucketHistory history) {
    long revision = Objects.requireNonNull(instances.get(0).refusals().get(name)).revision();
    return history == null
        ? null
        : history.entries().values().stream()
            .flatMap(List::stream)
            .filter(entry ->
                entry.revision() == revision
                    && (entry.key() + ".").startsWith(name.isEmpty() ? "" : name + "."))
            .map(Entry::created)
            .findFirst()
            .orElse(null);
  }

  private static boolean rejectsStaged(
      List<InstanceReport> instances, String name, StagedChange staged) {
    List<InstanceReport> ofSetting =
        instances.stream()
            .map(each ->
                new InstanceReport(
                    each.instance(),
                    each.revision(),
                    each.state(),
                    each.staged(),
                    Map.of(name, Objects.requireNonNull(each.refusals().get(name)))))
            .toList();
    return !new Fleet(0, ofSetting).refusalsOf(staged).isEmpty();
  }

  /**
   * Returns the change back to stored values that were accepted, or null if it would delete a key.
   */
  private static @Nullable ConfigDiff restoration(
      String name, List<InstanceReport> instances, BucketHistory history) {
    long accepted =
        instances.stream()
            .mapToLong(each -> each.accepted().getOrDefault(name, 0L))
            .min()
            .orElse(0);
    // The name is a key, or the prefix of a record's keys.
    String filter = name.isEmpty() ? ">" : history.entries().containsKey(name) ? name : name + ".>";
    var keys = KeyFilter.of(List.of(filter));
    OptionalLong revision = history.lastRevisionLike(accepted, keys);
    if (accepted == 0 || revision.isEmpty()) {
      return null;
    }
    ConfigDiff back =
        ConfigDiff.between(history.now(), history.at(revision.getAsLong())).only(keys);
    return back.isEmpty() || back.changes().stream().anyMatch(each -> each.after().isEmpty())
        ? null
        : back;
  }

  private static String names(List<String> all) {
    return String.join(", ", all.subList(0, Math.min(MAX_NAMED, all.size())))
        + (all.size() > MAX_NAMED ? " and others" : "");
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
