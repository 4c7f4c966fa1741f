package io.holdfast.cli.job;

import io.holdfast.cli.support.Fields;
import io.holdfast.cli.support.Table;
import io.holdfast.cli.support.TerminalText;
import io.holdfast.kv.internal.text.DurationText;
import io.holdfast.schedule.PendingAttempt;
import io.holdfast.schedule.Run;
import io.holdfast.schedule.internal.model.JobReport;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;

/** Formats jobs and their runs as text or JSON. */
final class RunFormat {
  private RunFormat() {}

  /** Formats a job, its newest run and its last error. */
  static String line(JobReport job) {
    List<Run> runs = job.status().runs();
    var text = new StringBuilder(job.status().paused() ? "paused, " : "");
    if (!job.warning().isEmpty()) {
      text.append(job.warning()).append("; ");
    }
    text.append(runs.isEmpty() ? "no run yet" : text(job, runs.get(0)));
    text.append("; ").append(schedule(job));
    Run failure = job.lastFailure();
    if (failure != null && !failure.equals(runs.get(0))) {
      text.append("; run ").append(failure.number()).append(" failed: ").append(failure.error());
    }
    return TerminalText.line(Table.NAMED.row(job.name(), text));
  }

  /** Formats a job and all its stored runs. */
  static String lines(JobReport job) {
    var lines = new ArrayList<String>();
    lines.add(job.name() + (job.status().paused() ? ": paused" : ": not paused"));
    if (!job.warning().isEmpty()) {
      lines.add("warning: " + job.warning());
    }
    if (!job.otherSchedule().isEmpty()) {
      lines.add("warning: a process defines another schedule: " + job.otherSchedule());
    }
    lines.add(schedule(job) + (job.leader().isEmpty() ? "" : ", led by " + job.leader()));
    job.status().pending().forEach(next -> lines.add(text(job, next)));
    job.status().runs().forEach(run -> lines.add(text(job, run)));
    return lines.stream().map(TerminalText::line).collect(Collectors.joining("\n  "));
  }

  private static String schedule(JobReport job) {
    Instant next = job.nextTick();
    boolean overdue =
        job.state() == JobReport.State.NO_PROCESS && next != null && next.isBefore(Instant.now());
    return (job.schedule().isEmpty() ? "schedule unknown" : job.schedule())
        + (next == null ? "" : (overdue ? ", overdue since " : ", next tick ") + next)
        + ", bucket "
        + job.bucket();
  }

  private static String text(JobReport job, Run run) {
    boolean running = job.running() && run.equals(job.status().runs().get(0));
    var text = new StringBuilder("run ").append(run.number()).append(' ');
    text.append(running ? "is running" : word(run));
    text.append(", ").append(cause(run)).append(' ').append(run.scheduled());
    if (run.outcome() != Run.Outcome.MISSED) {
      text.append(", by ").append(run.by());
    }
    if (run.ended() != null && run.outcome() != Run.Outcome.MISSED) {
      var took = Duration.between(run.started(), run.ended()).truncatedTo(ChronoUnit.MILLIS);
      text.append(", took ").append(DurationText.display(took));
    }
    // A missed run is included in its own skip count.
    int before = run.skipped() - (run.outcome() == Run.Outcome.MISSED ? 1 : 0);
    if (before > 0) {
      text.append(", ").append(before).append(" earlier ticks skipped");
    }
    return run.error().isEmpty()
        ? text.toString()
        : text.append(": ").append(run.error()).toString();
  }

  private static String text(JobReport job, PendingAttempt next) {
    String when =
        next.requested()
            ? "was requested"
            : job.status().paused() ? "waits until the job is resumed" : "is due at " + next.due();
    return "attempt " + next.attempt() + " of the tick of " + next.scheduled() + " " + when;
  }

  private static String word(Run run) {
    return switch (run.outcome()) {
      case BEGUN -> "was interrupted";
      case SUCCEEDED -> "succeeded";
      case FAILED -> "failed";
      case MISSED -> "was missed";
    };
  }

  private static String cause(Run run) {
    return switch (run.cause()) {
      case TICK -> "due at";
      case RERUN -> "attempt " + run.attempt() + " of the tick of";
      case TRIGGER -> "triggered at";
    };
  }

  static Map<String, Object> fields(JobReport job) {
    var fields = new Fields();
    fields.put("job", job.name());
    fields.put("bucket", job.bucket());
    fields.put("paused", job.status().paused());
    fields.put("state", job.state().id());
    fields.put("has_process", job.hasProcess());
    fields.put("schedule", job.schedule());
    if (!job.otherSchedule().isEmpty()) {
      fields.put("other_schedule", job.otherSchedule());
    }
    Instant next = job.nextTick();
    if (next != null) {
      fields.put("next_tick", next.toString());
    }
    fields.put("runs", job.status().runs().stream().map(RunFormat::fields).toList());
    fields.put("pending", job.status().pending().stream().map(RunFormat::fields).toList());
    return fields;
  }

  private static Map<String, Object> fields(PendingAttempt next) {
    var fields = new Fields();
    fields.put("scheduled", next.scheduled().toString());
    fields.put("attempt", next.attempt());
    fields.put("due", next.due().toString());
    fields.put("requested", next.requested());
    return fields;
  }

  private static Map<String, Object> fields(Run run) {
    var fields = new Fields();
    fields.put("number", run.number());
    fields.put("cause", run.cause().name().toLowerCase(Locale.ROOT));
    fields.put("attempt", run.attempt());
    fields.put("outcome", run.outcome().name().toLowerCase(Locale.ROOT));
    fields.put("scheduled", run.scheduled().toString());
    fields.put("started", run.started().toString());
    if (run.ended() != null) {
      fields.put("ended", run.ended().toString());
    }
    fields.put("skipped", run.skipped());
    fields.put("by", run.by());
    fields.put("token", run.token().toString());
    if (!run.error().isEmpty()) {
      fields.put("error", run.error());
    }
    return fields;
  }
}
