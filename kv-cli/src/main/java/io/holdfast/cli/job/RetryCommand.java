package io.holdfast.cli.job;

import io.holdfast.kv.NotFoundException;
import io.holdfast.schedule.Jobs;
import io.holdfast.schedule.Run;
import io.holdfast.schedule.internal.model.JobReport;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.time.format.DateTimeParseException;
import java.util.Comparator;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.TypeConversionException;

/** Requests another attempt at a tick that did not succeed. */
@Command(
    name = "retry",
    description = {
      "Run a failed, interrupted or missed tick again, with its own scheduled time, even if the job is paused.",
      "Returns when the request is stored. Use 'holdfast job status' to see the result."
    })
final class RetryCommand extends NamedJobCommand {
  @Parameters(
      index = "1",
      arity = "0..1",
      paramLabel = "TICK",
      converter = Time.class,
      description = "Scheduled time of the tick, as 'job status' prints it (default: the latest).")
  private @Nullable Instant tick;

  @Override
  void with(Jobs jobs, JobReport job) throws InterruptedException {
    Instant chosen = tick == null ? latest(job) : tick;
    jobs.retry(job.name(), chosen);
    printDone(job, "will retry its tick of " + chosen, "scheduled", chosen.toString());
    warnIfNoProcess(job);
  }

  /** Not the latest failure, or repeating the command would run ever older ticks. */
  private static Instant latest(JobReport job) {
    return job.status().runs().stream()
        .map(Run::scheduled)
        .max(Comparator.naturalOrder())
        .orElseThrow(() ->
            new NotFoundException(
                "cannot retry job '%s': it has no run yet; 'job trigger' starts one"
                    .formatted(job.name())));
  }

  static final class Time implements ITypeConverter<Instant> {
    @Override
    public Instant convert(String text) {
      try {
        return OffsetDateTime.parse(text).toInstant();
      } catch (DateTimeParseException e) {
        throw new TypeConversionException(
            "expected a time with its offset, such as 2027-01-31T03:00:00Z");
      }
    }
  }
}
