package io.holdfast.schedule;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.kv.InvalidArgumentException;
import io.holdfast.kv.KeyValueStore;
import io.holdfast.kv.store.InMemoryStore;
import io.holdfast.locks.LocksOptions;
import io.holdfast.schedule.Run.Outcome;
import io.holdfast.schedule.internal.model.Ticks;
import io.holdfast.simulation.support.LogText;
import io.holdfast.simulation.support.VirtualTime;
import io.holdfast.testkit.simulation.VirtualScheduler;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Runs that outlast their period, their time limit or their leader. */
class LongRunTest {
  private static final Duration PERIOD = Duration.ofSeconds(10);

  private final VirtualScheduler time = new VirtualScheduler(37);
  private final KeyValueStore store = InMemoryStore.open(time);
  private final SplittableRandom random = new SplittableRandom(37);
  private final SimpleMeterRegistry meters = new SimpleMeterRegistry();
  private final List<Run> reports = new ArrayList<>();
  private final List<EndlessWork> work = new ArrayList<>();
  private final List<Run> polls = new ArrayList<>();
  private final Job poll =
      Job.of(
          "poll",
          Ticks.every("poll", Duration.ofSeconds(1)),
          (scheduler, run, authority) ->
              TimedWork.start(scheduler, Duration.ofMillis(10), run, polls::add));

  @Test
  void shouldReportAnOverrunInLogsMetricsAndRunStatus() {
    var jobs = start("a", report(true));
    try (var log = new LogText()) {
      pass(64);

      assertEquals(3, log.lines("Run 1 of job 'report' is still active"), log.all());
    }
    assertTrue(run(jobs, 1).isOverrunning());
    assertEquals(1, count("holdfast.job.overruns"));
    assertEquals(4, count("holdfast.job.skipped"));

    work.get(0).ended().complete(null);
    pass(1);

    assertEquals(Outcome.SUCCEEDED, run(jobs, 1).outcome());
    assertEquals("", run(jobs, 1).error());
    assertEquals(4, run(jobs, 2).skipped());
    assertEquals(4, count("holdfast.job.skipped"));
  }

  @Test
  void shouldReportNoOverrunOrSkippedTicksWhileAJobIsPaused() {
    var jobs = start("a", report(true));
    pass(10);
    get(jobs.pauseAsync("report"));

    pass(60);

    assertFalse(run(jobs, 1).isOverrunning());
    assertEquals(0, count("holdfast.job.skipped"));
  }

  @Test
  void shouldFailARunAtItsTimeLimitAndNotRepeatItAsInterrupted() {
    var jobs =
        start(
            "a", report(true).timeLimit(Duration.ofSeconds(3)).retrying(1, Duration.ofSeconds(1)));

    pass(20);

    assertEquals(Outcome.FAILED, run(jobs, 1).outcome());
    assertTrue(
        run(jobs, 1).error().contains("exceeded its time limit of 3s"), run(jobs, 1).error());
    assertEquals(
        List.of(Run.Cause.TICK, Run.Cause.TICK), reports.stream().map(Run::cause).toList());
  }

  @Test
  void shouldNotOverlapARunThatIgnoresItsTimeLimit() {
    var jobs = start("a", report(false).timeLimit(Duration.ofSeconds(3)));

    pass(60);

    assertEquals(1, reports.size());
    assertTrue(run(jobs, 1).isOverrunning());
  }

  @Test
  void shouldReportARunThatIgnoresItsTimeLimitWhileItIsStillActive() {
    var jobs = start("a", report(false).timeLimit(Duration.ofSeconds(1)));
    for (int second = 0; second < 60 && reports.isEmpty(); second++) {
      pass(1);
    }

    pass(2);
    assertEquals(Outcome.BEGUN, run(jobs, 1).outcome());
    assertEquals("still active after its time limit of 1s", run(jobs, 1).error());
    pass(60);
    assertEquals("still active after its time limit of 1s", run(jobs, 1).error());

    work.get(0).ended().complete(null);
    pass(1);
    assertEquals(Outcome.FAILED, run(jobs, 1).outcome());
  }

  @Test
  void shouldRejectATimeLimitOfZero() {
    assertThrows(InvalidArgumentException.class, () -> poll.timeLimit(Duration.ZERO));
  }

  @Test
  void shouldHandOverIdleJobsWhileADrainWaitsForALongRun() {
    var old = start("a", poll, report(true).rerunning());
    var next = start("b", poll, report(true).rerunning());
    pass(10);

    var drained = old.drainAsync(Duration.ofMinutes(5));
    pass(60);

    assertTrue(polls.stream().filter(run -> run.by().equals("b")).count() >= 59);
    assertEquals(1, reports.size());
    assertFalse(work.get(0).ended().isDone());

    work.get(0).ended().complete(null);
    assertTrue(get(drained));
    pass(2);

    assertEquals(Outcome.SUCCEEDED, run(next, 1).outcome());
    assertEquals(Run.Cause.TICK, run(next, 2).cause());
    assertEquals("b", run(next, 2).by());
  }

  @Test
  void shouldHandOverIdleJobsToAProcessThatStartsDuringADrain() {
    var old = start("a", poll, report(true));
    pass(10);
    var drained = old.drainAsync(Duration.ofMinutes(5));
    pass(10);

    start("b", poll, report(true));
    pass(3);

    assertEquals("b", polls.get(polls.size() - 1).by());
    assertEquals(1, reports.size());
    assertFalse(drained.isDone());
  }

  @Test
  void shouldDelayARerunUntilTheLeaseExpiresIfTheRunOutlastsADrain() {
    var old = start("a", poll, report(false).rerunning());
    start("b", poll, report(false).rerunning());
    pass(10);

    assertFalse(get(old.drainAsync(Duration.ZERO)));
    pass(5);
    assertEquals("b", polls.get(polls.size() - 1).by());
    assertEquals(1, reports.size());

    pass(7);
    assertEquals(Run.Cause.RERUN, reports.get(1).cause());
  }

  @ParameterizedTest
  @CsvSource({"true, false, 1", "false, false, 1", "true, true, 0"})
  void shouldWarnOnceOfAnInterruptedRunUnlessItIsRepeated(
      boolean stops, boolean reruns, int warnings) {
    var jobs = start("a", reruns ? report(stops).rerunning() : report(stops));
    pass(10);

    try (var log = new LogText()) {
      assertFalse(get(jobs.drainAsync(Duration.ofSeconds(1))));
      pass(20);

      assertEquals(warnings, log.lines("Run 1 of job 'report' was interrupted"), log.all());
    }
  }

  @Test
  void shouldWarnOfARunThatALostLeadershipInterrupts() {
    var process = time.client("a");
    Jobs.on(store, LocksOptions.on(process).random(random)).start(report(true));
    pass(11);

    try (var log = new LogText()) {
      process.pause();
      pass(20);
      process.resume();
      pass(1);

      assertEquals(1, log.lines("Run 1 of job 'report' was interrupted"), log.all());
    }
  }

  private Job report(boolean stopsWhenInterrupted) {
    return Job.of(
        "report",
        Ticks.every("report", PERIOD),
        (scheduler, run, authority) -> {
          var started = new EndlessWork(stopsWhenInterrupted);
          reports.add(run);
          work.add(started);
          return started;
        });
  }

  private LocksOptions options(String owner) {
    return LocksOptions.on(time.client(owner)).owner(owner).random(random).meters(meters);
  }

  private Jobs start(String owner, Job... defined) {
    var jobs = Jobs.on(store, options(owner));
    jobs.start(JobOptions.DEFAULT.onLeader(), defined);
    pass(1);
    return jobs;
  }

  private Run run(Jobs jobs, long number) {
    return get(jobs.statusAsync("report")).runs().stream()
        .filter(run -> run.number() == number)
        .findFirst()
        .orElseThrow();
  }

  private double count(String meter) {
    return meters.get(meter).tag("job", "report").counter().count();
  }

  private void pass(int seconds) {
    time.advance(Duration.ofSeconds(seconds));
  }

  private <T> T get(CompletionStage<T> stage) {
    return VirtualTime.await(time, stage, Duration.ofMinutes(10));
  }
}
