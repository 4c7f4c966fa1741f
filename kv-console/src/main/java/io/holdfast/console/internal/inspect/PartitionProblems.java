package io.holdfast.console.internal.inspect;

import io.holdfast.console.internal.inspect.Problem.Kind;
import io.holdfast.election.internal.partition.PartitionReport;
import io.holdfast.election.internal.partition.Trouble;
import io.holdfast.schedule.internal.model.JobReport;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/** Finds the partitions of a set whose work does not run, and its troubled workers. */
final class PartitionProblems {
  private static final int MAX_NAMED = 3;

  private PartitionProblems() {}

  static List<Problem> of(PartitionReport set) {
    var problems = new ArrayList<Problem>();
    List<String> unowned = set.in(PartitionReport.State.UNOWNED);
    if (!unowned.isEmpty()) {
      problems.add(
          problem(
              Kind.PARTITION_NO_OWNER,
              set,
              "no owner for " + some(unowned, set),
              set.hasWorker()
                  ? "Check the logs of the workers to which they are assigned; list those"
                  : "Start a worker, or forget a retired set with 'holdfast partition rm'; list its partitions"));
    }
    var names = new EnumMap<Trouble.Cause, List<String>>(Trouble.Cause.class);
    var first = new EnumMap<Trouble.Cause, String>(Trouble.Cause.class);
    for (PartitionReport.Row row : set.partitions()) {
      Trouble trouble = row.trouble();
      if (trouble != null) {
        names.computeIfAbsent(trouble.cause(), cause -> new ArrayList<>()).add(row.name());
        first.computeIfAbsent(trouble.cause(), cause -> Problems.message(trouble.reason()));
      }
    }
    names.forEach((cause, troubled) -> {
      String which = troubled.size() == 1 ? ": " : "; the first: ";
      problems.add(troubled(cause, set, some(troubled, set) + which + first.get(cause)));
    });
    if (!set.troubledWorkers().isEmpty()) {
      problems.add(workers(set));
    }
    return problems;
  }

  private static Problem workers(PartitionReport set) {
    List<String> all = set.troubledWorkers();
    String summary =
        all.stream()
                .limit(MAX_NAMED)
                .map(worker -> "worker " + Problems.message(worker))
                .collect(Collectors.joining("; "))
            + (all.size() > MAX_NAMED ? "; and %s more".formatted(all.size() - MAX_NAMED) : "");
    String remedy = "Find the cause in the log of that process, which recovers by itself; list ";
    if (set.partitions().isEmpty() && set.set().equals(JobReport.ELECTION)) {
      return new Problem(
          Kind.PARTITION_WORKER,
          set.bucket(),
          set.set(),
          "Spread jobs: " + summary,
          remedy + "the jobs",
          "holdfast job ls --bucket=" + set.bucket(),
          Map.of("view", "jobs", "bucket", set.bucket()));
    }
    return problem(Kind.PARTITION_WORKER, set, summary, remedy + "the owners");
  }

  private static Problem troubled(Trouble.Cause cause, PartitionReport set, String summary) {
    return switch (cause) {
      case FAILING ->
          problem(
              Kind.PARTITION_FAILING,
              set,
              summary,
              "Correct the cause, and the tasks run again by themselves; list their errors");
      case STUCK ->
          problem(
              Kind.PARTITION_STUCK,
              set,
              summary,
              "Restart that process, whose log has the task's stack trace; list the owners");
      case STALLED ->
          problem(
              Kind.PARTITION_STALLED,
              set,
              summary,
              "Give blocking calls a timeout, raise maxConcurrentCalls, or start the missing worker;"
                  + " list the reasons");
    };
  }

  private static String some(List<String> names, PartitionReport set) {
    return "%s of %s, such as '%s'"
        .formatted(
            names.size(),
            set.partitions().size(),
            String.join("', '", names.subList(0, Math.min(MAX_NAMED, names.size()))));
  }

  private static Problem problem(Kind kind, PartitionReport set, String summary, String remedy) {
    return new Problem(
        kind,
        set.bucket(),
        set.set(),
        "Partition set '" + set.set() + "': " + summary,
        remedy,
        "holdfast partition ls --bucket=%s %s".formatted(set.bucket(), Problem.argument(set.set())),
        Map.of("view", "partitions", "bucket", set.bucket()));
  }
}
