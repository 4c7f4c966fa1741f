package io.holdfast.schedule;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.kv.Bucket;
import io.holdfast.kv.Entry;
import io.holdfast.kv.InvalidArgumentException;
import io.holdfast.locks.LocksOptions;
import io.holdfast.schedule.internal.model.JobReport;
import io.holdfast.schedule.internal.model.JobState;
import io.holdfast.schedule.internal.model.Ticks;
import io.holdfast.simulation.SimulatedClient;
import io.holdfast.simulation.SimulatedWorld;
import io.holdfast.simulation.support.LogText;
import io.holdfast.simulation.support.VirtualTime;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Jobs that are added, changed and forgotten while processes run, on virtual time. */
@Tag("G45")
class JobDefinitionsTest {
  private final SimulatedWorld world = SimulatedWorld.of(7);
  private final Map<String, SimulatedClient> processes = new HashMap<>();
  private final Instant origin = world.time().clock().wallTime();
  private final List<String> runs = new ArrayList<>();
  private Duration length = Duration.ofMillis(100);

  private Jobs start(String name, JobOptions how, Job... first) {
    var process = world.client(name);
    processes.put(name, process);
    var jobs =
        Jobs.on(
            process.store(),
            LocksOptions.on(process.scheduler())
                .owner(name)
                .random(new SplittableRandom(name.hashCode())));
    jobs.start(how, first);
    world.time().advance(Duration.ofMillis(200));
    return jobs;
  }

  private Job every(String name, int seconds) {
    return Job.of(
        name,
        Ticks.every(name, Duration.ofSeconds(seconds)),
        (scheduler, run, authority) -> {
          runs.add(name + "@" + Duration.between(origin, run.scheduled()).toSeconds());
          return TimedWork.start(scheduler, length, run, done -> {});
        });
  }

  private static JobOptions how(boolean spread) {
    return spread ? JobOptions.DEFAULT.spread() : JobOptions.DEFAULT.onLeader();
  }

  private void passTo(int second) {
    world
        .time()
        .advance(Duration.between(world.time().clock().wallTime(), origin.plusSeconds(second)));
  }

  private <T> T get(CompletionStage<T> stage) {
    return VirtualTime.await(world.time(), stage, Duration.ofMinutes(1));
  }

  private List<Entry> stored(List<String> filters) {
    Bucket bucket = get(world.client("operator").store().bucketAsync(Jobs.BUCKET));
    return get(bucket.entriesAsync(filters.toArray(String[]::new))).items();
  }

  private JobReport report() {
    return JobReport.of(Jobs.BUCKET, stored(JobReport.FILTERS), world.time().clock().wallTime())
        .get(0);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void shouldRunATickThatIsDueBeforeTheOwnerAddsTheJob(boolean spread) {
    Jobs a = start("a", how(spread));
    Jobs b = start("b", how(spread));
    passTo(59);
    b.add(every("new", 60));
    passTo(61);
    a.add(every("new", 60));
    passTo(90);
    assertEquals(List.of("new@60"), runs);
  }

  @Test
  void shouldReportAJobThatOnlyAFollowerDefinesUntilItIsRemoved() {
    start("a", JobOptions.DEFAULT.onLeader());
    Jobs b = start("b", JobOptions.DEFAULT.onLeader(), every("new", 10));
    passTo(45);
    assertEquals(JobReport.State.OVERDUE, report().state());
    b.remove("new");
    passTo(46);
    assertEquals(JobReport.State.OK, report().state());
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void shouldReportARunningJobFromItsOwnKeys(boolean spread) {
    length = Duration.ofSeconds(20);
    start("a", how(spread), every("job", 60), every("other", 60));
    passTo(70);

    var own = stored(JobReport.filters("job"));

    assertTrue(report().running());
    assertEquals(
        List.of(report()), JobReport.of(Jobs.BUCKET, own, world.time().clock().wallTime()));
  }

  @Test
  void shouldExpireTheMarkerOfATriggerButNotTheNextTrigger() {
    length = Duration.ofSeconds(60);
    Jobs jobs = start("a", JobOptions.DEFAULT.onLeader(), every("job", 3600));
    get(jobs.triggerAsync("job"));
    passTo(5);
    get(jobs.triggerAsync("job"));
    passTo(150);

    assertEquals(2, runs.size());
    Bucket bucket = get(world.client("operator").store().bucketAsync(Jobs.BUCKET));
    assertEquals(List.of(), get(bucket.historyAsync("job.job.trigger")).items());
  }

  @Test
  void shouldKeepRunningANewJobThatOnlyAFollowerRemoves() {
    start("a", JobOptions.DEFAULT.onLeader(), every("job", 60));
    start("b", JobOptions.DEFAULT.onLeader(), every("job", 60)).remove("job");
    passTo(70);
    assertEquals(List.of("job@60"), runs);
  }

  @Test
  void shouldReportAnotherScheduleAndRunATickThatBothContain() {
    start("a", JobOptions.DEFAULT.onLeader(), every("job", 100));
    Job other = every("job", 50).startingDeadline(Duration.ofSeconds(20));
    start("b", JobOptions.DEFAULT.onLeader(), other);
    passTo(97);
    assertTrue(report().otherSchedule().startsWith("every 50s (b"), report()::toString);
    processes.get("a").scheduler().kill();
    passTo(120);
    assertEquals(List.of("job@100"), runs);
    assertEquals(0, report().status().runs().get(0).skipped());
    assertEquals("", report().otherSchedule());
  }

  @Test
  void shouldRecordATickThatBothSchedulesContainAsMissedAfterAnOutage() {
    start("a", JobOptions.DEFAULT.onLeader(), every("job", 300));
    passTo(10);
    processes.get("a").scheduler().kill();
    passTo(400);
    start("b", JobOptions.DEFAULT.onLeader(), every("job", 150));
    passTo(410);
    assertEquals(JobReport.State.MISSED, report().state());
  }

  @Test
  void shouldStopReportingAScheduleWhenItsProcessIsGone() {
    start("a", JobOptions.DEFAULT.onLeader(), every("job", 100));
    start("b", JobOptions.DEFAULT.onLeader(), every("job", 50));
    processes.get("b").scheduler().kill();
    assertTrue(report().otherSchedule().contains("50s"));
    passTo(60);
    assertEquals("", report().otherSchedule());
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void shouldLeaveNoKeyOfAJobThatIsForgottenDuringARun(boolean spread) {
    length = Duration.ofSeconds(5);
    Jobs jobs = start("a", how(spread), every("job", 10));
    passTo(22);
    get(jobs.forgetAsync("job"));
    passTo(100);
    assertEquals(List.of("job@10", "job@20"), runs);
    assertEquals(List.of(), stored(List.of(JobState.ALL)));
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void shouldLetEveryProcessForgetAJob(boolean spread) {
    Jobs a = start("a", how(spread), every("job", 10));
    Jobs b = start("b", how(spread), every("job", 10));
    passTo(12);
    get(a.forgetAsync("job"));
    get(b.forgetAsync("job"));
    passTo(100);
    assertEquals(List.of("job@10"), runs);
    assertEquals(List.of(), stored(List.of(JobState.ALL)));
  }

  @Test
  void shouldRepeatNoTickOfAForgottenJobThatAnotherProcessDefines() {
    Jobs a = start("a", JobOptions.DEFAULT.onLeader(), every("job", 60));
    start("b", JobOptions.DEFAULT.onLeader(), every("job", 60));
    passTo(62);
    get(a.forgetAsync("job"));
    get(a.drainAsync(Duration.ZERO));
    passTo(130);
    assertEquals(List.of("job@60", "job@120"), runs);
  }

  @Test
  void shouldLogEachMissedTickWithItsJobAndReason() {
    length = Duration.ofSeconds(25);
    try (var log = new LogText()) {
      start(
          "a",
          JobOptions.DEFAULT.onLeader().maxConcurrentRuns(1),
          every("long", 10),
          every("queued", 20).startingDeadline(Duration.ofSeconds(2)));
      passTo(38);
      assertEquals(
          1,
          log.lines(
              "Job 'queued' missed its tick of "
                  + origin.plusSeconds(20)
                  + ": this process had reached maxConcurrentRuns"),
          log.all());
      assertEquals(
          1,
          log.lines(
              "Job 'long' missed its tick of "
                  + origin.plusSeconds(20)
                  + ": its previous run was still active"),
          log.all());
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"CRON_TZ=Europe/Berlin 0 3 * * *", "TZ=UTC 0 0 3 * * *"})
  void shouldPointToTheZoneArgument(String expression) {
    var refusal =
        assertThrows(
            InvalidArgumentException.class,
            () -> Job.cron("job", expression, ZoneOffset.UTC, run -> {}));
    assertTrue(refusal.getMessage().contains("the zone argument"), refusal::getMessage);
  }
}
