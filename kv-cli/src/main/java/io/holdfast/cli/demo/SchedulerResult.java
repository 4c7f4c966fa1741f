package io.holdfast.cli.demo;

import io.holdfast.cli.demo.SchedulerRun.ReportedRun;
import io.holdfast.schedule.Run;
import java.time.Duration;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * The result of the scheduler demo.
 *
 * @param reported the runs that the processes reported, in order
 * @param recorded the runs recorded in the store, in order
 * @param killed the name of the killed process
 * @param before the number of runs before the failover
 */
record SchedulerResult(List<ReportedRun> reported, List<Run> recorded, String killed, int before) {

  SchedulerResult {
    reported = List.copyOf(reported);
    recorded = List.copyOf(recorded);
  }

  /** Returns each check's description and whether it passed. */
  Map<String, Boolean> checks() {
    var checks = new LinkedHashMap<String, Boolean>();
    checks.put(reported.size() + " runs, no tick ran twice", eachOnce());
    checks.put("runs were in order, and tokens never decreased", inOrder());
    checks.put("another process took over when " + killed + " was killed", wasReplaced());
    checks.put(
        "the store recorded every run, and every tick either ran or was counted as skipped",
        isAccountedFor());
    return checks;
  }

  boolean passed() {
    return !checks().containsValue(false);
  }

  private boolean eachOnce() {
    var seconds = new HashSet<>();
    return reported.stream().allMatch(one -> seconds.add(one.tick().scheduled()));
  }

  private boolean inOrder() {
    for (int i = 1; i < reported.size(); i++) {
      var last = reported.get(i - 1).tick();
      var next = reported.get(i).tick();
      if (!next.scheduled().isAfter(last.scheduled()) || last.token().isAfter(next.token())) {
        return false;
      }
    }
    return true;
  }

  private boolean wasReplaced() {
    return reported.size() > before
        && reported.stream().skip(before).noneMatch(one -> one.by().equals(killed));
  }

  private boolean isAccountedFor() {
    var numbers = new HashSet<Long>();
    recorded.forEach(run -> numbers.add(run.number()));
    if (recorded.isEmpty()
        || !reported.stream().allMatch(one -> numbers.contains(one.tick().number()))) {
      return false;
    }
    var first = recorded.get(0);
    var last = recorded.get(recorded.size() - 1);
    long seconds = Duration.between(first.scheduled(), last.scheduled()).toSeconds();
    long skipped = recorded.stream().skip(1).mapToLong(Run::skipped).sum();
    return seconds == recorded.size() - 1 + skipped;
  }
}
