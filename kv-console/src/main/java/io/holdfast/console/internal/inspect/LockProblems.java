package io.holdfast.console.internal.inspect;

import io.holdfast.console.internal.inspect.Problem.Kind;
import io.holdfast.kv.internal.LockLayout.Purpose;
import io.holdfast.kv.internal.text.DurationText;
import io.holdfast.locks.LockStatus;
import io.holdfast.locks.LockStatus.Grip;
import io.holdfast.locks.Locks;
import io.holdfast.locks.internal.inspect.LockEntry;
import io.holdfast.locks.internal.inspect.LockState;
import io.holdfast.locks.internal.inspect.LockTable;
import io.holdfast.locks.internal.inspect.WaitGraph;
import io.holdfast.locks.internal.inspect.WaitGraph.Edge;
import io.holdfast.schedule.internal.model.JobReport;
import io.holdfast.schedule.internal.model.JobState;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/**
 * Finds the problems of one bucket's locks and elections.
 *
 * @param threshold how long a lock may be held or awaited
 */
record LockProblems(String bucket, Instant now, Duration threshold, Consumer<Problem> found) {
  private static final int MAX_CYCLE_NAMED = 5;

  /** A long hold may be legitimate, and an eviction would abort its work. */
  private static final String INSPECT =
      "If the holder is stuck, remove it with 'lock evict'; see who holds it";

  /** Checks the locks. The scheduler holds a drain lock for as long as a job runs. */
  void check(LockTable table, List<JobReport> jobs) {
    boolean hasJobs = !jobs.isEmpty();
    Set<String> drainLocks =
        jobs.stream().map(job -> JobState.drainLock(job.name())).collect(Collectors.toSet());
    var graph = new WaitGraph(table);
    graph.deadlocks().forEach(this::deadlock);
    for (LockState lock : table.locks()) {
      Purpose purpose = lock.purposeIn(bucket);
      if (!lock.waiters().isEmpty() && isForeign(lock)) {
        report(
            Kind.LOCK_FOREIGN,
            lock,
            title(lock) + " is blocked by a key that no lock client wrote",
            "Delete that key and its value",
            evict(lock, lock.holders().get(0)),
            newest(List.of(lock.holders().get(0), lock.waiters().get(0))));
      } else if (purpose == Purpose.ELECTION
          || (hasJobs && lock.name().equals(JobReport.ELECTION))) {
        checkElection(lock);
      } else if (purpose == Purpose.LOCK
          && !drainLocks.contains(lock.name())
          && !graph.isDeadlocked(lock)) {
        checkTimes(lock);
      }
    }
  }

  private static boolean isForeign(LockState lock) {
    return !lock.holders().isEmpty() && lock.holders().get(0).details().grip() == Grip.FOREIGN;
  }

  private void deadlock(List<Edge> cycle) {
    String waits =
        cycle.stream()
            .limit(MAX_CYCLE_NAMED)
            .map(edge ->
                "%s holds '%s' and waits for '%s'"
                    .formatted(edge.holder().label(), edge.lock().name(), edge.awaited().name()))
            .collect(Collectors.joining("; "));
    int omitted = cycle.size() - MAX_CYCLE_NAMED;
    // The newest holder has the least work to lose.
    Edge victim = Collections.max(cycle, Comparator.comparingLong(edge -> edge.holder().order()));
    found.accept(
        new Problem(
            Kind.DEADLOCK,
            bucket,
            cycle.get(0).lock().name(),
            "Deadlock: " + waits + (omitted > 0 ? "; and " + omitted + " more" : ""),
            "Evict the newest holder, which loses its lock",
            evict(victim.lock(), victim.holder()),
            Map.of("view", "locks", "bucket", bucket),
            newest(cycle.stream().map(Edge::ticket).toList())));
  }

  private void checkElection(LockState election) {
    if (election.holders().isEmpty()) {
      found.accept(
          new Problem(
              Kind.ELECTION_NO_LEADER,
              bucket,
              election.name(),
              "Election '%s' has no leader: its first candidate, %s, has not taken over"
                  .formatted(election.name(), election.waiters().get(0).label()),
              "Restart that process if this lasts, and check",
              "holdfast elect ls --bucket=" + bucket,
              route("elections", election)));
    }
  }

  private void checkTimes(LockState lock) {
    LockEntry holder = lock.holders().isEmpty() ? null : lock.holders().get(0);
    if (!lock.waiters().isEmpty() && isLong(lock.waiters().get(0).details())) {
      LockEntry first = lock.waiters().get(0);
      report(
          Kind.LOCK_LONG_WAIT,
          lock,
          "%s has %s waiting, %s for %s%s"
              .formatted(
                  title(lock),
                  lock.waiters().size(),
                  first.label(),
                  age(first),
                  holder == null ? "" : "; " + holder.label() + " has held it for " + age(holder)),
          INSPECT,
          why(lock),
          first.details().since());
    } else if (holder != null && holder.details().grip() == Grip.HELD && isLong(holder.details())) {
      report(
          Kind.LOCK_LONG_HOLD,
          lock,
          title(lock) + " has been held by " + holder.label() + " for " + age(holder),
          INSPECT,
          why(lock),
          holder.details().since());
    }
  }

  private static Instant newest(List<LockEntry> parties) {
    return Collections.max(parties.stream().map(party -> party.details().since()).toList());
  }

  private boolean isLong(LockStatus.Holder party) {
    return Duration.between(party.since(), now).compareTo(threshold) > 0;
  }

  private String age(LockEntry party) {
    Duration age = Duration.between(party.details().since(), now);
    return DurationText.display(age.isNegative() ? Duration.ZERO : age);
  }

  private static String title(LockState lock) {
    return "The " + lock.kind().label() + " '" + lock.name() + "'";
  }

  private String why(LockState lock) {
    return "holdfast lock why " + bucketOption() + Problem.argument(lock.name());
  }

  /** Names the token, so that running the command late cannot evict a successor. */
  private String evict(LockState lock, LockEntry holder) {
    return "holdfast lock evict %s--holder=%s %s"
        .formatted(bucketOption(), holder.details().token(), Problem.argument(lock.name()));
  }

  private String bucketOption() {
    return bucket.equals(Locks.BUCKET) ? "" : "--bucket=" + bucket + " ";
  }

  private void report(
      Kind kind, LockState lock, String summary, String remedy, String command, Instant since) {
    found.accept(
        new Problem(
            kind, bucket, lock.name(), summary, remedy, command, route("locks", lock), since));
  }

  private Map<String, String> route(String view, LockState lock) {
    return Map.of("view", view, "bucket", bucket, "name", lock.name(), "kind", lock.kind().label());
  }
}
