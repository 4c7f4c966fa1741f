package io.holdfast.schedule.internal.model;

import io.holdfast.kv.Bytes;
import io.holdfast.kv.FencingToken;
import io.holdfast.kv.InvalidArgumentException;
import io.holdfast.kv.internal.text.DurationText;
import io.holdfast.schedule.Run;
import io.holdfast.schedule.Run.Cause;
import io.holdfast.schedule.Run.Outcome;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Builds the stored records of runs: readable text with one field per line. */
public final class RunRecords {
  private static final int MAX_FIELD_LENGTH = 500;

  private static final String OVER_LIMIT = "still active after its time limit of ";

  private RunRecords() {}

  static Bytes write(Run run) {
    var text = new StringBuilder();
    line(text, "number", Long.toString(run.number()));
    line(text, "cause", run.cause().name().toLowerCase(Locale.ROOT));
    if (run.cause() == Cause.RERUN) {
      line(text, "attempt", Integer.toString(run.attempt()));
    }
    line(text, "scheduled", run.scheduled().toString());
    line(text, "started", run.started().toString());
    if (run.ended() != null) {
      line(text, "ended", run.ended().toString());
    }
    line(text, "outcome", run.outcome().name().toLowerCase(Locale.ROOT));
    line(text, "skipped", Integer.toString(run.skipped()));
    line(text, "token", run.token().toString());
    line(text, "by", run.by());
    if (!run.error().isEmpty()) {
      line(text, "error", run.error());
    }
    return Bytes.utf8(text.toString());
  }

  private static void line(StringBuilder text, String name, String value) {
    String whole = value.replaceAll("\\s+", " ");
    text.append(name)
        .append(": ")
        .append(whole, 0, Math.min(whole.length(), MAX_FIELD_LENGTH))
        .append('\n');
  }

  /** Parses a run, or returns null if it is malformed. Ignores fields added by later versions. */
  public static @Nullable Run read(Bytes value) {
    Map<String, String> lines = new HashMap<>();
    for (String line : value.utf8().lines().toList()) {
      int colon = line.indexOf(": ");
      if (colon > 0) {
        lines.put(line.substring(0, colon), line.substring(colon + 2));
      }
    }
    try {
      var run =
          new Run(
              Long.parseLong(part(lines, "number")),
              Cause.valueOf(part(lines, "cause").toUpperCase(Locale.ROOT)),
              Instant.parse(part(lines, "scheduled")),
              Instant.parse(part(lines, "started")),
              lines.containsKey("ended") ? Instant.parse(part(lines, "ended")) : null,
              Outcome.valueOf(part(lines, "outcome").toUpperCase(Locale.ROOT)),
              Integer.parseInt(part(lines, "skipped")),
              FencingToken.parse(part(lines, "token")),
              part(lines, "by"),
              part(lines, "error"));
      String attempt = lines.get("attempt");
      return attempt == null
          ? run
          : with(run, run.ended(), run.outcome(), run.error(), Integer.parseInt(attempt));
    } catch (IllegalArgumentException | DateTimeException | InvalidArgumentException foreign) {
      return null;
    }
  }

  private static String part(Map<String, String> lines, String name) {
    return lines.getOrDefault(name, "");
  }

  /** Returns the run with its end time and outcome set. */
  public static Run ended(Run run, Instant now, @Nullable Throwable failure) {
    return failure == null
        ? with(run, now, Outcome.SUCCEEDED, "")
        : with(run, now, Outcome.FAILED, failure.toString());
  }

  /** Returns the run, noting that it was still active at {@code tick}. */
  public static Run overrunning(Run run, Instant tick) {
    return with(
        run,
        null,
        Outcome.BEGUN,
        "overrunning: still active when the tick of " + tick + " was due");
  }

  /** Returns the run, noting that it has not ended at its time limit. */
  public static Run overLimit(Run run, Duration limit) {
    return with(run, null, Outcome.BEGUN, OVER_LIMIT + DurationText.of(limit));
  }

  static boolean isOverLimit(Run run) {
    return run.outcome() == Outcome.BEGUN && run.error().startsWith(OVER_LIMIT);
  }

  private static Run with(Run run, @Nullable Instant ended, Outcome outcome, String error) {
    return with(run, ended, outcome, error, run.attempt());
  }

  private static Run with(
      Run run, @Nullable Instant ended, Outcome outcome, String error, int attempt) {
    return new Run(
        run.number(),
        run.cause(),
        run.scheduled(),
        run.started(),
        ended,
        outcome,
        run.skipped(),
        run.token(),
        run.by(),
        error,
        attempt);
  }
}
