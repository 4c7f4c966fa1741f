package io.holdfast.console.internal.inspect;

import io.holdfast.console.internal.inspect.Problem.Kind;
import io.holdfast.schedule.Run;
import io.holdfast.schedule.internal.model.JobReport;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Finds the problems of a job. No command starts a run, because only its owner knows if that is
 * safe.
 */
final class JobProblems {
  private static final Duration MAX_LEAD = Duration.ofMinutes(5);

  private JobProblems() {}

  static List<Problem> of(JobReport job, Instant now) {
    return Stream.of(
            ofState(job).map(found -> found.withSince(since(job))),
            ofSchedule(job),
            ofFutureRun(job, now))
        .flatMap(Optional::stream)
        .toList();
  }

  private static @Nullable Instant since(JobReport job) {
    return switch (job.state()) {
      case OVERDUE -> job.nextTick();
      case FAILING -> firstFailure(job.status().runs());
      case MISSED -> lastTick(job).orElse(null);
      default -> null;
    };
  }

  private static Optional<Instant> lastTick(JobReport job) {
    return job.status().runs().stream().map(Run::scheduled).max(Instant::compareTo);
  }

  /** Returns null if the failures may have begun before the oldest run that is kept. */
  private static @Nullable Instant firstFailure(List<Run> newestFirst) {
    Instant first = null;
    for (Run run : newestFirst) {
      if (run.outcome() == Run.Outcome.FAILED) {
        first = run.ended();
      }
      if (run.outcome() == Run.Outcome.SUCCEEDED || run.number() == 1) {
        return first;
      }
    }
    return null;
  }

  /** No tick runs twice, so the job waits until the clock has passed its last one. */
  private static Optional<Problem> ofFutureRun(JobReport job, Instant now) {
    Instant last = lastTick(job).orElse(now);
    if (!last.isAfter(now.plus(MAX_LEAD)) || job.status().paused() || job.isRetired()) {
      return Optional.empty();
    }
    return describe(
        Kind.JOB_AHEAD,
        job,
        "its last run is dated %s, and it does not run again before then".formatted(last),
        "Correct the clocks, also this machine's. If the date is still ahead, delete its runs with 'job rm --force'");
  }

  private static Optional<Problem> ofSchedule(JobReport job) {
    return job.otherSchedule().isEmpty()
        ? Optional.empty()
        : describe(
            Kind.JOB_SCHEDULES_DIFFER,
            job,
            "its schedule is %s, but a process defines %s"
                .formatted(job.schedule(), job.otherSchedule()),
            "Give it the same schedule and time zone in every process");
  }

  private static Optional<Problem> ofState(JobReport job) {
    Run failure = job.lastFailure();
    return switch (job.state()) {
      case OK, PAUSED -> Optional.empty();
      case NO_PROCESS ->
          problem(
              Kind.JOB_NO_PROCESS,
              job,
              "",
              "Start a process that defines it ('job rm' forgets a retired job)");
      case OVERDUE ->
          problem(
              Kind.JOB_OVERDUE,
              job,
              job.leader().isEmpty() ? "" : "; the leader is " + job.leader(),
              "Check that the leader defines it ('job rm' forgets a retired job)");
      case OVER_LIMIT ->
          problem(
              Kind.JOB_OVER_LIMIT,
              job,
              "; it runs in " + job.status().runs().get(0).by(),
              "Restart that process, and give the job's blocking calls a timeout");
      case FAILING ->
          problem(
              Kind.JOB_FAILING,
              job,
              failure == null ? "" : ": " + Problems.message(failure.error()),
              "Correct the cause ('job retry' runs a tick again)");
      case OVERRUNNING ->
          problem(Kind.JOB_OVERRUNNING, job, "", "Give it a time limit or a longer period");
      case MISSED, INTERRUPTED ->
          problem(
              Kind.JOB_MISSED,
              job,
              "",
              "If a late or repeated run is safe, start one with 'job retry'");
    };
  }

  private static Optional<Problem> problem(Kind kind, JobReport job, String detail, String remedy) {
    return describe(kind, job, job.warning() + detail, remedy);
  }

  private static Optional<Problem> describe(
      Kind kind, JobReport job, String summary, String remedy) {
    return Optional.of(
        new Problem(
            kind,
            job.bucket(),
            job.name(),
            "Job '" + job.name() + "': " + summary,
            remedy + "; see its runs",
            "holdfast job status --bucket=%s %s"
                .formatted(job.bucket(), Problem.argument(job.name())),
            Map.of("view", "jobs", "bucket", job.bucket(), "name", job.name())));
  }
}
