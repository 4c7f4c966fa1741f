package io.holdfast.schedule.internal.runner;

import io.holdfast.locks.LocksOptions;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Timer;
import java.time.Duration;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/** The meters of one job in this process, registered up front. Thread-safe. */
public final class JobMeters implements JobListener {
  private final MeterRegistry registry;
  private final Map<Result, Timer> runs = new EnumMap<>(Result.class);
  private final Timer lateness;
  private final Counter skipped;
  private final Counter overruns;
  private final Counter timeouts;

  JobMeters(MeterRegistry registry, String job) {
    this.registry = registry;
    for (Result ending : Result.values()) {
      runs.put(
          ending,
          Timer.builder("holdfast.job.run")
              .description("Duration of job runs in this process")
              .tags("job", job, "outcome", ending.name().toLowerCase(Locale.ROOT))
              .register(registry));
    }
    lateness =
        Timer.builder("holdfast.job.lateness")
            .description("Delay between a run's scheduled time and its start")
            .tag("job", job)
            .register(registry);
    overruns =
        Counter.builder("holdfast.job.overruns")
            .description("Runs that were still active when a later tick was due")
            .tag("job", job)
            .register(registry);
    timeouts =
        Counter.builder("holdfast.job.timeouts")
            .description("Runs that exceeded their time limit")
            .tag("job", job)
            .register(registry);
    skipped =
        Counter.builder("holdfast.job.skipped")
            .description(
                "Ticks skipped because there was no leader or the previous run was still active")
            .tag("job", job)
            .register(registry);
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
  public void ended(Result how, Duration took) {
    Timer timer = runs.get(how);
    if (timer != null) {
      timer.record(took);
    }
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
    runs.values().forEach(registry::remove);
    List.of(lateness, skipped, overruns, timeouts).forEach(registry::remove);
  }
}
