package io.holdfast.console.internal;

import io.holdfast.kv.Bytes;
import io.holdfast.net.json.JsonBody;
import io.holdfast.schedule.JobStatus;
import io.holdfast.schedule.internal.model.JobState;
import java.time.Duration;
import java.time.Instant;
import java.util.List;

/** The jobs of a bucket, with their latest run and recent outcomes. */
final class JobsView {
  private static final int RECENT_RUNS = 20;

  private JobsView() {}

  static Bytes render(Query query) throws InterruptedException {
    List<JobStatus> jobs =
        JobState.groupByJob(query.entries(List.of(JobState.ALL)).items()).stream()
            .map(JobState::status)
            .filter(job -> query.matches(job.job()))
            .toList();
    return JsonBody.of(body -> query.page(body, jobs, JobsView::job));
  }

  private static void job(JsonBody row, JobStatus job) {
    row.text("name", job.job())
        .flag("paused", job.paused())
        .texts(
            "recent",
            job.runs().stream().limit(RECENT_RUNS).map(run -> run.outcome().name()).toList());
    if (!job.runs().isEmpty()) {
      var last = job.runs().get(0);
      Instant ended = last.ended();
      row.number("started", last.started().toEpochMilli()).text("by", last.by());
      ValuePreview.write(row, "error", Bytes.utf8(last.error()), ValuePreview.LONG);
      if (ended != null) {
        row.number("millis", Duration.between(last.started(), ended).toMillis());
      }
    }
  }
}
