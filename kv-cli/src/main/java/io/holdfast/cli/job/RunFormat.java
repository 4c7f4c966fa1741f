package io.holdfast.cli.job;

import io.holdfast.cli.Table;
import io.holdfast.cli.TerminalText;
import io.holdfast.kv.time.DurationText;
import io.holdfast.schedule.JobStatus;
import io.holdfast.schedule.Run;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;

/** Formats jobs and their runs as text or JSON. */
final class RunFormat {
  private RunFormat() {}

  /** Formats a job and its newest run. */
  static String line(JobStatus job) {
    String newest = job.runs().isEmpty() ? "no run yet" : text(job.runs().get(0));
    return TerminalText.line(Table.NAMED.row(job.job(), (job.paused() ? "paused, " : "") + newest));
  }

  /** Formats a job and all its stored runs. */
  static String lines(JobStatus job) {
    String name = TerminalText.line(job.job() + (job.paused() ? ": paused" : ": not paused"));
    return job.runs().stream()
        .map(run -> "\n  " + TerminalText.line(text(run)))
        .collect(Collectors.joining("", name, ""));
  }

  private static String text(Run run) {
    var text = new StringBuilder("run ").append(run.number()).append(' ').append(word(run));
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

  private static String word(Run run) {
    return switch (run.outcome()) {
      case BEGUN -> "is running or was interrupted";
      case SUCCEEDED -> "succeeded";
      case FAILED -> "failed";
      case MISSED -> "was missed";
    };
  }

  private static String cause(Run run) {
    return switch (run.cause()) {
      case TICK -> "due at";
      case RERUN -> "rerun of";
      case TRIGGER -> "triggered at";
    };
  }

  static Map<String, Object> fields(JobStatus job) {
    var fields = new LinkedHashMap<String, Object>();
    fields.put("job", job.job());
    fields.put("paused", job.paused());
    fields.put("runs", job.runs().stream().map(RunFormat::fields).toList());
    return fields;
  }

  private static Map<String, Object> fields(Run run) {
    var fields = new LinkedHashMap<String, Object>();
    fields.put("number", run.number());
    fields.put("cause", run.cause().name().toLowerCase(Locale.ROOT));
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
