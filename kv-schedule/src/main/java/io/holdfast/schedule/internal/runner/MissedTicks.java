package io.holdfast.schedule.internal.runner;

import io.holdfast.kv.FencingToken;
import io.holdfast.kv.internal.logging.Log;
import io.holdfast.kv.internal.text.DurationText;
import io.holdfast.schedule.Run;
import io.holdfast.schedule.internal.model.JobSpec;
import io.holdfast.schedule.internal.model.JobState;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/** Logs the ticks that one job has missed. Confined to the mailbox. */
final class MissedTicks {
  private static final Log log = Log.of(MissedTicks.class);
  private static final String NO_PROCESS = "no process was ready to run it";

  private String reason = NO_PROCESS;
  private @Nullable Instant logged;

  /** Notes what delays the job. */
  void because(String delay) {
    reason = delay;
  }

  void caughtUp() {
    reason = NO_PROCESS;
  }

  /**
   * Logs what this term has recorded. It reads the record, because the write's reply may be lost.
   */
  void log(JobSpec job, JobState state, FencingToken epoch) {
    Run run = state.newest();
    if (run == null
        || run.skipped() == 0
        || !run.token().equals(epoch)
        || run.scheduled().equals(logged)) {
      return;
    }
    logged = run.scheduled();
    boolean late = run.outcome() == Run.Outcome.MISSED;
    log.warn(
        "Job '{}' missed its tick of {}{}: {} {}",
        job.name(),
        late ? run.scheduled() : job.ticks().newest(Instant.EPOCH, run.scheduled().minusMillis(1)),
        run.skipped() > 1 ? " and " + (run.skipped() - 1) + " before it" : "",
        reason,
        late
            ? "until the starting deadline of "
                + DurationText.display(job.startingDeadline())
                + " had passed"
            : "when the next tick was due");
  }
}
