package io.holdfast.schedule.internal.runner;

import io.holdfast.kv.internal.MeterSet;
import io.holdfast.locks.LocksOptions;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Timer;
import java.time.Duration;
import java.util.function.Function;

/** The meters of one job in this process, registered up front. Thread-safe. */
public final class JobMeters implements JobListener {
  private final MeterSet meters;
  private final Function<Result, Timer> runs;
  private final Timer lateness;
  private final Counter skipped;
  private final Counter overruns;
  private final Counter timeouts;
  private final Counter retries;
  private final Counter exhausted;

  JobMeters(MeterRegistry registry, String job) {
    meters = new MeterSet(registry, "job", job);
    runs =
        MeterSet.each(
            Result.values(),
            tag ->
                meters.timer(
                    "holdfast.job.run", "Duration of job runs in this process", "outcome", tag));
    lateness =
        meters.timer("holdfast.job.lateness", "Delay between a run's scheduled time and its start");
    overruns =
        meters.counter(
            "holdfast.job.overruns", "Runs that were still active when a later tick was due");
    timeouts = meters.counter("holdfast.job.timeouts", "Runs that exceeded their time limit");
    retries =
        meters.counter(
            "holdfast.job.retries", "Runs that repeated a failed, interrupted or missed tick");
    exhausted =
        meters.counter("holdfast.job.exhausted", "Failed runs that no further attempt follows");
    skipped =
        meters.counter(
            "holdfast.job.skipped",
            "Ticks skipped because there was no leader or the previous run was still active");
  }

  /** Registers the meters of {@code job}. The options must have a registry. */
  public static JobListener of(LocksOptions options, String job) {
    return new JobMeters(options.meters().orElseThrow(), job);
  }

  @Override
  public void started(Duration late) {
    lateness.record(late);
  }

  @Override
  public void retried() {
    retries.increment();
  }

  @Override
  public void gaveUp() {
    exhausted.increment();
  }

  @Override
  public void ended(Result how, Duration took) {
    runs.apply(how).record(took);
  }

  @Override
  public void overran() {
    overruns.increment();
  }

  @Override
  public void exceededLimit() {
    timeouts.increment();
  }

  @Override
  public void skipped(int ticks) {
    skipped.increment(ticks);
  }

  @Override
  public void removed() {
    meters.removeAll();
  }
}
