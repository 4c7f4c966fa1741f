package io.holdfast.schedule;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.kv.InvalidArgumentException;
import io.holdfast.kv.KeyValueStore;
import io.holdfast.kv.NotFoundException;
import io.holdfast.kv.store.InMemoryStore;
import io.holdfast.locks.LocksOptions;
import io.holdfast.schedule.Run.Cause;
import io.holdfast.schedule.Run.Outcome;
import io.holdfast.schedule.internal.model.CronTicks;
import io.holdfast.schedule.internal.model.Ticks;
import io.holdfast.simulation.support.LogText;
import io.holdfast.simulation.support.VirtualTime;
import io.holdfast.testkit.simulation.ClientScheduler;
import io.holdfast.testkit.simulation.VirtualScheduler;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Guarantee G45. */
@Tag("G45")
class JobsTest {
  private static final Duration TTL = Duration.ofSeconds(10);
  private static final Duration PERIOD = Duration.ofMinutes(1);

  /** The default of the options. */
  private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(5);

  private final VirtualScheduler time = new VirtualScheduler(3);
  private final KeyValueStore store = InMemoryStore.open(time);
  private final SplittableRandom random = new SplittableRandom(3);
  private final List<Run> begun = new ArrayList<>();
  private final List<Run> done = new ArrayList<>();

  /** How long a run takes. */
  private Duration length = Duration.ofSeconds(5);

  private final class Member {
    final ClientScheduler scheduler;
    final Jobs jobs;

    Member(String name) {
      scheduler = time.client(name);
      jobs = Jobs.on(store, LocksOptions.on(scheduler).owner(name).leaseTtl(TTL).random(random));
    }
  }

  private Member process(String name, Job job) {
    var process = new Member(name);
    process.jobs.start(JobOptions.DEFAULT.onLeader(), job);
    pass(Duration.ofSeconds(1));
    return process;
  }

  private Job job() {
    return Job.of(
        "poll",
        Ticks.every("poll", PERIOD),
        (scheduler, run, authority) -> {
          begun.add(run);
          return TimedWork.start(scheduler, length, run, done::add);
        });
  }

  /** Work that runs until it is interrupted, unless it ignores interrupts. */
  private Job endless(boolean obedient) {
    return Job.of(
        "poll",
        Ticks.every("poll", PERIOD),
        (scheduler, run, authority) -> {
          begun.add(run);
          return new EndlessWork(obedient);
        });
  }

  private void pass(Duration duration) {
    time.advance(duration);
  }

  private void passTo(String clock) {
    pass(Duration.between(time.clock().wallTime(), at(clock)));
  }

  private <T> T get(CompletionStage<T> stage) {
    return VirtualTime.await(time, stage, Duration.ofMinutes(10));
  }

  private static Instant at(String clock) {
    return Instant.parse("2026-01-01T" + clock + "Z");
  }

  private static List<String> ticksOf(List<Run> runs) {
    return runs.stream().map(run -> run.scheduled().toString().substring(11, 19)).toList();
  }

  private static List<String> ticks(String... clock) {
    return List.of(clock);
  }

  @Test
  void shouldRunEachTickInOneProcess() {
    process("a", job());
    process("b", job());

    passTo("00:03:30");

    assertEquals(ticks("00:01:00", "00:02:00", "00:03:00"), ticksOf(begun));
    assertEquals(List.of("a", "a", "a"), begun.stream().map(Run::by).toList());
  }

  @Test
  void shouldFailOverToAnotherProcessWithAHigherToken() {
    var a = process("a", job());
    process("b", job());
    passTo("00:01:30");

    a.scheduler.kill();
    passTo("00:02:30");

    assertEquals(ticks("00:01:00", "00:02:00"), ticksOf(begun));
    assertEquals("b", begun.get(1).by());
    assertTrue(begun.get(1).token().isAfter(begun.get(0).token()));
  }

  @Test
  void shouldNotRerunATickWhoseProcessDiedByDefault() {
    var a = process("a", job());
    var b = process("b", job());
    passTo("00:01:02");

    a.scheduler.kill();
    passTo("00:02:30");

    assertEquals(ticks("00:01:00", "00:02:00"), ticksOf(begun));
    assertEquals(ticks("00:02:00"), ticksOf(done));
    var runs = get(b.jobs.statusAsync("poll")).runs();
    assertEquals(
        List.of(Outcome.SUCCEEDED, Outcome.BEGUN), runs.stream().map(Run::outcome).toList());
  }

  @Test
  void shouldRerunATickWhoseProcessDiedIfRerunsAreEnabled() {
    var a = process("a", job().rerunning());
    process("b", job().rerunning());
    passTo("00:01:02");

    a.scheduler.kill();
    passTo("00:02:30");

    assertEquals(ticks("00:01:00", "00:01:00", "00:02:00"), ticksOf(begun));
    assertEquals(
        List.of(Cause.TICK, Cause.RERUN, Cause.TICK), begun.stream().map(Run::cause).toList());
    assertEquals(ticks("00:01:00", "00:02:00"), ticksOf(done));
  }

  /** Most tasks return when they are interrupted, without having finished their work. */
  @Test
  void shouldRerunAnInterruptedRunEvenIfItReturnedNormally() {
    var job = endless(true).rerunning();
    var a = process("a", job);
    process("b", job);
    passTo("00:01:02");

    assertFalse(get(a.jobs.drainAsync(Duration.ZERO)));
    pass(Duration.ofSeconds(1));

    assertEquals(List.of(Cause.TICK, Cause.RERUN), begun.stream().map(Run::cause).toList());
    assertEquals(ticks("00:01:00", "00:01:00"), ticksOf(begun));
  }

  @Test
  void shouldRunTheLatestTickLateAfterAPeriodWithoutALeader() {
    process("a", job().startingDeadline(Duration.ofMinutes(5))).scheduler.kill();
    passTo("00:03:20");

    process("b", job().startingDeadline(Duration.ofMinutes(5)));

    assertEquals(ticks("00:03:00"), ticksOf(begun));
    assertEquals(2, begun.get(0).skipped());
  }

  @Test
  void shouldRecordATickPastItsStartingDeadlineAsMissed() {
    var impatient = job().startingDeadline(Duration.ofSeconds(10));
    process("a", impatient).scheduler.kill();
    passTo("00:03:20");

    var b = process("b", impatient);
    assertEquals(List.of(), begun);
    var missed = get(b.jobs.statusAsync("poll")).runs().get(0);
    assertEquals(Outcome.MISSED, missed.outcome());
    assertEquals(at("00:03:00"), missed.scheduled());
    assertEquals(3, missed.skipped());

    passTo("00:04:30");
    assertEquals(ticks("00:04:00"), ticksOf(begun));
  }

  @Test
  void shouldNotRepeatATickOnANewLeaderWhoseClockIsBehind() {
    var a = process("a", job());
    var b = process("b", job());
    b.scheduler.wallError(Duration.ofMinutes(-3));
    passTo("00:02:30");

    a.scheduler.kill();
    passTo("00:03:00");
    get(b.jobs.triggerAsync("poll"));
    passTo("00:05:30");
    assertEquals(
        ticks("00:01:00", "00:02:00", "00:02:00"), ticksOf(begun), "it is 00:02:30 there by now");
    passTo("00:06:30");

    assertEquals("00:03:00", ticksOf(begun).get(3));
  }

  @Test
  void shouldNeverOverlapARunWithTheNext() {
    length = Duration.ofSeconds(150);
    var a = process("a", job());

    passTo("00:03:40");

    assertEquals(ticks("00:01:00", "00:03:00"), ticksOf(begun));
    var runs = get(a.jobs.statusAsync("poll")).runs();
    assertEquals(runs.get(1).ended(), runs.get(0).started());
    assertEquals(1, runs.get(0).skipped());
  }

  @Test
  void shouldSkipTicksWhoseDeadlinePassesDuringARun() {
    length = Duration.ofSeconds(150);
    var a = process("a", job().startingDeadline(Duration.ofSeconds(10)));

    passTo("00:04:30");

    assertEquals(ticks("00:01:00", "00:04:00"), ticksOf(begun));
    var missed = get(a.jobs.statusAsync("poll")).runs().get(1);
    assertEquals(Outcome.MISSED, missed.outcome());
    assertEquals(2, missed.skipped());
  }

  @Test
  void shouldInterruptARunWhenLeadershipIsLost() {
    length = Duration.ofMinutes(10);
    var a = process("a", job());
    passTo("00:01:10");
    var running = begun.get(0);

    a.scheduler.pause();
    passTo("00:01:40");
    a.scheduler.resume();
    length = Duration.ofSeconds(1);
    passTo("00:12:30");

    assertFalse(done.contains(running), "went on without the lead");
    assertEquals("00:12:00", ticksOf(done).get(done.size() - 1));
  }

  @Test
  void shouldRunOnceWhenAnotherProcessTriggersTheJob() {
    process("a", job());
    var tool = new Member("tool");
    passTo("00:01:30");

    get(tool.jobs.triggerAsync("poll"));
    pass(Duration.ofSeconds(1));

    assertEquals(List.of(Cause.TICK, Cause.TRIGGER), begun.stream().map(Run::cause).toList());
    passTo("00:02:30");
    assertEquals(3, begun.size(), "a trigger is answered once");
  }

  @Test
  void shouldCoalesceTriggersDuringARunIntoOneLaterRun() {
    var a = process("a", job());
    passTo("00:01:01");

    get(a.jobs.triggerAsync("poll"));
    get(a.jobs.triggerAsync("poll"));
    passTo("00:01:30");

    assertEquals(ticks("00:01:00", "00:01:05"), ticksOf(begun));
  }

  @Test
  void shouldClearAManualTriggerWhenTheNextScheduledRunStarts() {
    length = Duration.ofSeconds(70);
    process("a", job());
    passTo("00:01:30");

    get(new Member("tool").jobs.triggerAsync("poll"));
    passTo("00:03:00");

    assertEquals(2, begun.size());
    assertEquals(
        List.of(),
        get(get(store.bucketAsync(Jobs.BUCKET)).keysAsync("job.poll.trigger")).items(),
        "the run that began after it is the one that was asked for");
  }

  @Test
  void shouldRunNoTickWhilePaused() {
    var a = process("a", job());
    var tool = new Member("tool");
    get(tool.jobs.pauseAsync("poll"));
    passTo("00:02:30");
    assertTrue(get(a.jobs.statusAsync("poll")).paused());
    get(tool.jobs.triggerAsync("poll"));
    passTo("00:03:30");
    assertEquals(List.of(Cause.TRIGGER), begun.stream().map(Run::cause).toList());

    get(tool.jobs.resumeAsync("poll"));
    passTo("00:04:30");

    assertEquals("00:04:00", ticksOf(begun).get(1));
    assertEquals(2, begun.size(), "what passed during the pause is not run");
  }

  @Test
  void shouldResumeImmediatelyEvenIfTheCallersClockIsAhead() {
    process("a", job());
    var laptop = new Member("laptop");
    laptop.scheduler.wallError(Duration.ofHours(1));
    get(laptop.jobs.pauseAsync("poll"));
    passTo("00:01:30");

    get(laptop.jobs.resumeAsync("poll"));
    passTo("00:02:30");

    assertEquals(ticks("00:02:00"), ticksOf(begun));
  }

  @Test
  void shouldResumeSchedulingOnceFutureDatedRunRecordsAreDeleted() {
    var a = new Member("a");
    a.scheduler.wallError(Duration.ofHours(1));
    a.jobs.start(job());
    passTo("00:01:30");
    a.scheduler.kill();
    process("b", job());
    passTo("00:03:30");
    assertEquals(ticks("01:01:00"), ticksOf(begun));

    var bucket = get(store.bucketAsync(Jobs.BUCKET));
    get(bucket.purgeAsync("job.poll.run.1"));
    passTo("00:05:30");

    assertEquals("00:05:00", ticksOf(begun).get(begun.size() - 1));
  }

  @Test
  void shouldSkipNoTickWhenResumingAJobThatIsNotPaused() {
    process("a", job().startingDeadline(Duration.ofMinutes(5))).scheduler.kill();
    passTo("00:01:20");

    get(new Member("tool").jobs.resumeAsync("poll"));
    process("b", job().startingDeadline(Duration.ofMinutes(5)));

    assertEquals(ticks("00:01:00"), ticksOf(begun));
  }

  @Test
  void shouldDeferARerunWhileTheJobIsPaused() {
    var a = process("a", job().rerunning());
    var b = process("b", job().rerunning());
    passTo("00:01:02");
    a.scheduler.kill();
    get(b.jobs.pauseAsync("poll"));
    passTo("00:03:30");
    assertEquals(1, begun.size(), "it may be what kills its processes");

    get(b.jobs.resumeAsync("poll"));
    pass(Duration.ofSeconds(1));

    assertEquals(ticks("00:01:00", "00:01:00"), ticksOf(begun));
  }

  @Test
  void shouldRetainOnlyTheConfiguredNumberOfRecentRuns() {
    var a = process("a", job().keeping(3));
    passTo("00:05:30");

    var runs = get(a.jobs.statusAsync("poll")).runs();

    assertEquals(ticks("00:05:00", "00:04:00", "00:03:00"), ticksOf(runs));
    assertEquals(List.of(5L, 4L, 3L), runs.stream().map(Run::number).toList());
  }

  @Test
  void shouldRecordAFailureAndRunTheNextTick() {
    Work failing =
        run -> {
          begun.add(run);
          throw new IllegalStateException("no paper\nin tray 2");
        };
    var a = process("a", Job.every("poll", PERIOD, failing));
    passTo("00:02:30");

    var last = get(a.jobs.statusAsync("poll")).runs().get(0);

    assertEquals(2, begun.size());
    assertEquals(Outcome.FAILED, last.outcome());
    assertEquals("java.lang.IllegalStateException: no paper in tray 2", last.error());
    assertNotNull(last.ended());
  }

  @Test
  void shouldFinishARunBeforeResigningOnDrain() {
    var a = process("a", job());
    process("b", job());
    passTo("00:01:02");

    var calm = a.jobs.drainAsync(Duration.ofSeconds(30));
    assertTrue(get(calm));

    assertEquals(ticks("00:01:00"), ticksOf(done));
    assertTrue(time.clock().wallTime().isBefore(at("00:01:06")), "waited for nothing");
    passTo("00:02:30");
    assertEquals("b", begun.get(1).by());
  }

  @Test
  void shouldInterruptARunThatExceedsTheDrainTimeout() {
    length = Duration.ofMinutes(10);
    var a = process("a", job());
    passTo("00:01:02");

    assertFalse(get(a.jobs.drainAsync(Duration.ofSeconds(30))));

    assertTrue(time.clock().wallTime().isBefore(at("00:01:33")));
    var run = get(new Member("tool").jobs.statusAsync("poll")).runs().get(0);
    assertEquals(Outcome.BEGUN, run.outcome());
    assertNull(run.ended());
  }

  @Test
  void shouldResignInTimeEvenIfAJobIgnoresItsInterruption() {
    var stubborn = endless(false);
    var a = process("a", stubborn);
    process("b", stubborn);
    passTo("00:01:02");

    var left = a.jobs.drainAsync(Duration.ZERO);
    pass(CLOSE_TIMEOUT.minusSeconds(1));

    assertTrue(left.isDone(), "close() would have given up before the lead was left");
    passTo("00:02:01");
    assertEquals("b", begun.get(1).by());
  }

  @Test
  void shouldFailToTriggerAnUnknownJob() {
    var failure =
        assertThrows(
            CompletionException.class, () -> get(new Member("tool").jobs.triggerAsync("pol")));

    assertInstanceOf(NotFoundException.class, failure.getCause());
  }

  @Test
  void shouldRateLimitLoggingOfRepeatedJobUpdateFailures() {
    process("a", job());
    var bucket = get(store.bucketAsync(Jobs.BUCKET));
    var config = get(bucket.statusAsync()).config();
    get(store.updateBucketAsync(config.toBuilder().maxValueBytes(150).build()));

    try (var log = new LogText()) {
      passTo("00:03:00");

      assertTrue(log.lines("Could not read or update job 'poll' (attempt 1)") == 1, log.all());
      assertTrue(log.lines("Could not read or update job 'poll'") < 8, log.all());
    }
    get(store.updateBucketAsync(config));
    passTo("00:03:20");
    assertEquals(ticks("00:03:00"), ticksOf(begun));
  }

  @Test
  void shouldRejectDuplicateInvalidOrMissingJobs() {
    var jobs = new Member("a").jobs;

    assertThrows(InvalidArgumentException.class, () -> jobs.start(job(), job()));
    assertThrows(InvalidArgumentException.class, jobs::start);
    assertThrows(
        InvalidArgumentException.class, () -> Job.every("night.report", PERIOD, run -> {}));
    jobs.start(job());
    assertThrows(IllegalStateException.class, () -> jobs.start(job()));
  }

  private Job daily(int hour) {
    return Job.of(
            "bill",
            CronTicks.of("bill", "0 " + hour + " * * *", ZoneOffset.UTC),
            job().spec().starter())
        .startingDeadline(Duration.ofHours(2));
  }

  @Test
  void aChangedScheduleHasNoTicksFromBeforeTheChange() {
    var old = process("old", daily(1));
    passTo("01:10:00");
    get(old.jobs.drainAsync(Duration.ZERO));
    passTo("02:30:00");
    var moved = process("moved", daily(2));
    passTo("02:40:00");
    assertEquals(ticks("01:00:00"), ticksOf(begun));
    get(moved.jobs.drainAsync(Duration.ZERO));
    pass(Duration.ofDays(1));
    process("unchanged", daily(2));
    assertEquals(ticks("01:00:00", "02:00:00"), ticksOf(begun));
  }

  @Test
  void aJobStoredWithoutItsScheduleKeepsItsDueTick() {
    get(process("old", daily(1)).jobs.drainAsync(Duration.ZERO));
    get(get(store.bucketAsync(Jobs.BUCKET)).deleteAsync("job.bill.schedule"));
    passTo("01:30:00");
    process("upgraded", daily(1));
    assertEquals(ticks("01:00:00"), ticksOf(begun));
  }
}
