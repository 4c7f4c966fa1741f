package io.holdfast.schedule;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.holdfast.kv.store.InMemoryStore;
import io.holdfast.locks.LocksOptions;
import io.holdfast.schedule.internal.model.RunningWork;
import io.holdfast.schedule.internal.model.Ticks;
import io.holdfast.testkit.simulation.VirtualScheduler;
import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Timer;
import io.micrometer.core.instrument.distribution.DistributionStatisticConfig;
import io.micrometer.core.instrument.distribution.pause.PauseDetector;
import io.micrometer.core.instrument.noop.NoopTimer;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.time.Duration;
import java.util.ArrayList;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class JobMetersTest {
  private final VirtualScheduler time = new VirtualScheduler(8);
  private final SimpleMeterRegistry registry = new SimpleMeterRegistry();

  private void run(RunningWork.Starter starter, Duration time) {
    run(registry, starter, time);
  }

  private void run(MeterRegistry registry, RunningWork.Starter starter, Duration time) {
    var options =
        LocksOptions.on(this.time)
            .bucket(Jobs.BUCKET)
            .random(new SplittableRandom(8))
            .meters(registry);
    var jobs = Jobs.on(InMemoryStore.open(this.time), options);
    jobs.start(Job.of("poll", Ticks.every("poll", Duration.ofMinutes(1)), starter));
    this.time.advance(time);
  }

  private double runs(String outcome) {
    return registry.get("holdfast.job.run").tags("job", "poll", "outcome", outcome).timer().count();
  }

  @Test
  void shouldRecordRunsAndSkippedTicks() {
    run(
        (scheduler, run, authority) ->
            TimedWork.start(scheduler, Duration.ofSeconds(150), run, done -> {}),
        Duration.ofSeconds(215));

    assertEquals(1, runs("succeeded"));
    assertEquals(0, runs("failed"));
    assertEquals(0, runs("interrupted"));
    var took = registry.get("holdfast.job.run").tag("outcome", "succeeded").timer();
    assertEquals(150, took.totalTime(TimeUnit.SECONDS));
    assertEquals(1, registry.get("holdfast.job.skipped").counter().count());
  }

  @Test
  void shouldRecordHowLateARunStarted() {
    run(
        (scheduler, run, authority) ->
            TimedWork.start(scheduler, Duration.ofSeconds(70), run, done -> {}),
        Duration.ofSeconds(135));

    // The first run starts on time, and delays the second by 10 s.
    var lateness = registry.get("holdfast.job.lateness").timer();
    assertEquals(2, lateness.count());
    assertEquals(10, lateness.totalTime(TimeUnit.SECONDS));
  }

  @Test
  void shouldRunEachTickAlthoughTheRegistryThrows() {
    var throwing =
        new SimpleMeterRegistry() {
          @Override
          protected Timer newTimer(
              Meter.Id id, DistributionStatisticConfig config, PauseDetector pauses) {
            return !id.getName().startsWith("holdfast.job")
                ? super.newTimer(id, config, pauses)
                : new NoopTimer(id) {
                  @Override
                  public void record(Duration duration) {
                    throw new IllegalStateException("planted");
                  }
                };
          }
        };
    var done = new ArrayList<Run>();

    run(
        throwing,
        (scheduler, run, authority) ->
            TimedWork.start(scheduler, Duration.ofSeconds(1), run, done::add),
        Duration.ofSeconds(190));

    assertEquals(3, done.size());
  }
}
