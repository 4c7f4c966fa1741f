package io.holdfast.schedule;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.kv.Bytes;
import io.holdfast.kv.KeyValueStore;
import io.holdfast.kv.store.InMemoryStore;
import io.holdfast.locks.LocksOptions;
import io.holdfast.schedule.internal.model.JobReport;
import io.holdfast.schedule.internal.model.JobReport.State;
import io.holdfast.schedule.internal.model.Ticks;
import io.holdfast.simulation.support.VirtualTime;
import io.holdfast.testkit.simulation.VirtualScheduler;
import java.time.Duration;
import java.time.ZoneId;
import java.util.SplittableRandom;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Test;

class JobReportTest {
  private static final Duration PERIOD = Duration.ofMinutes(1);

  private final VirtualScheduler time = new VirtualScheduler(3);
  private final KeyValueStore store = InMemoryStore.open(time);
  private final SplittableRandom random = new SplittableRandom(3);

  @Test
  void shouldReportAJobThatHasNoProcessOrIsOverdue() {
    Jobs first = start(job("poll", Duration.ofSeconds(1)));
    for (int second = 0; second < 200; second++) {
      time.advance(Duration.ofSeconds(1));
      assertEquals(State.OK, report().state());
    }
    assertEquals("every 1m", report().schedule());

    await(first.drainAsync(PERIOD));
    assertEquals(State.NO_PROCESS, report().state());

    time.advance(PERIOD.multipliedBy(5));
    Jobs second = start(job("successor", Duration.ofSeconds(1)));
    assertEquals(State.OK, report().state(), "a new leader has time to catch up");
    time.advance(PERIOD);
    assertEquals(State.OVERDUE, report().state());

    await(second.pauseAsync("poll"));
    assertEquals(State.PAUSED, report().state());
    assertNull(report().nextTick());
  }

  @Test
  void shouldDistinguishAnActiveRunFromAnInterruptedOne() {
    Jobs first = start(job("poll", Duration.ofHours(1)));
    time.advance(PERIOD.multipliedBy(3));
    assertEquals(State.OVERRUNNING, report().state());
    assertTrue(report().running());

    await(first.drainAsync(Duration.ZERO));
    start(job("successor", Duration.ofSeconds(1)));
    assertEquals(State.INTERRUPTED, report().state());
    assertFalse(report().running());
  }

  @Test
  void shouldComputeTheNextTickOfAStoredCronSchedule() {
    Job job = Job.cron("poll", "30 3 * * mon-fri", ZoneId.of("Europe/Berlin"), run -> {});
    Jobs jobs = start(job);
    assertEquals("30 3 * * MON-FRI in Europe/Berlin", report().schedule());
    assertEquals(job.spec().ticks().after(time.clock().wallTime()), report().nextTick());

    await(jobs.drainAsync(Duration.ZERO));
    await(await(store.bucketAsync("jobs")).putAsync("job.poll.schedule", Bytes.utf8("every day")));
    assertEquals("every day", report().schedule());
    assertNull(report().nextTick());
  }

  private static Job job(String name, Duration length) {
    return Job.of(
        name,
        Ticks.every(name, PERIOD),
        (scheduler, run, authority) -> TimedWork.start(scheduler, length, run, done -> {}));
  }

  private Jobs start(Job job) {
    var jobs = Jobs.on(store, LocksOptions.on(time.client(job.name())).random(random.split()));
    jobs.start(JobOptions.DEFAULT.onLeader(), job);
    time.advance(Duration.ofSeconds(1));
    return jobs;
  }

  private JobReport report() {
    var bucket = await(store.bucketAsync("jobs"));
    var found = await(bucket.entriesAsync(JobReport.FILTERS.toArray(String[]::new)));
    return JobReport.of("jobs", found.items(), time.clock().wallTime()).get(0);
  }

  private <T> T await(CompletionStage<T> stage) {
    return VirtualTime.await(time, stage, PERIOD.multipliedBy(2));
  }
}
