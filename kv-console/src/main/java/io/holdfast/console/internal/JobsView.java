package io.holdfast.console.internal;

import io.holdfast.console.internal.inspect.Problems;
import io.holdfast.kv.Bytes;
import io.holdfast.net.internal.json.JsonBody;
import io.holdfast.schedule.PendingAttempt;
import io.holdfast.schedule.Run;
import io.holdfast.schedule.internal.model.JobReport;
import java.time.Duration;
import java.time.Instant;
import java.util.List;

/** The jobs of one bucket or of all, and the runs of one job. */
final class JobsView {
  private static final int RECENT_RUNS = 20;

  private JobsView() {}

  static Bytes all(Query query) throws InterruptedException {
    List<JobReport> jobs =
        (query.parameter("bucket").isEmpty() ? query.jobs(Instant.now()) : inBucket(query))
            .stream().filter(job -> query.matches(job.name())).toList();
    return JsonBody.of(body -> query.page(body, jobs, (row, job) -> job(row, job, 1)));
  }

  /**
   * Lists the named job with all its stored runs and pending attempts, or nothing if it is unknown.
   */
  static Bytes one(Query query) throws InterruptedException {
    List<JobReport> jobs =
        inBucket(query).stream().filter(job -> job.name().equals(query.parameter("name"))).toList();
    return JsonBody.of(
        body -> query.page(body, jobs, (row, job) -> job(row, job, Integer.MAX_VALUE)));
  }

  private static List<JobReport> inBucket(Query query) throws InterruptedException {
    return JobReport.of(
        query.parameter("bucket"), query.entries(JobReport.FILTERS).items(), Instant.now());
  }

  private static void job(JsonBody row, JobReport job, int maxRows) {
    List<Run> runs = job.status().runs();
    row.text("name", job.name())
        .text("bucket", job.bucket())
        .text("state", job.state().id())
        .text("schedule", job.schedule())
        .text("leader", job.leader())
        .flag("running", job.running())
        .texts("recent", runs.stream().limit(RECENT_RUNS).map(run -> run.outcome().name()).toList())
        .objects("runs", runs.stream().limit(maxRows).toList(), JobsView::run)
        .objects(
            "pending", job.status().pending().stream().limit(maxRows).toList(), JobsView::pending);
    Instant next = job.nextTick();
    if (next != null) {
      row.number("next", next.toEpochMilli());
    }
    Run failure = job.lastFailure();
    if (failure != null) {
      row.object("failure", out -> run(out, failure));
    }
  }

  private static void pending(JsonBody row, PendingAttempt next) {
    row.text("tick", next.scheduled().toString())
        .number("attempt", next.attempt())
        .number("due", next.due().toEpochMilli())
        .flag("requested", next.requested());
  }

  private static void run(JsonBody row, Run run) {
    row.number("number", run.number())
        .text("cause", run.cause().name())
        .text("tick", run.scheduled().toString())
        .number("attempt", run.attempt())
        .text("outcome", run.outcome().name())
        .number("started", run.started().toEpochMilli())
        .text("by", run.by())
        .text("error", Problems.message(run.error()));
    Instant ended = run.ended();
    if (ended != null) {
      row.number("millis", Duration.between(run.started(), ended).toMillis());
    }
  }
}
