package io.holdfast.schedule;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.kv.AlreadyExistsException;
import io.holdfast.kv.Bucket;
import io.holdfast.kv.Bytes;
import io.holdfast.kv.HoldfastException;
import io.holdfast.kv.InvalidArgumentException;
import io.holdfast.kv.KeyValueStore;
import io.holdfast.kv.NotFoundException;
import io.holdfast.kv.Waiting;
import io.holdfast.kv.store.InMemoryStore;
import io.holdfast.locks.LocksOptions;
import io.holdfast.schedule.Run.Outcome;
import io.holdfast.schedule.internal.model.JobReport;
import io.holdfast.schedule.internal.model.Ticks;
import io.holdfast.simulation.support.VirtualTime;
import io.holdfast.testkit.simulation.ClientScheduler;
import io.holdfast.testkit.simulation.VirtualScheduler;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("G45")
class JobRetryTest {
  private static final Duration SECOND = Duration.ofSeconds(1);

  private final VirtualScheduler time = new VirtualScheduler(3);
  private final KeyValueStore store = InMemoryStore.open(time);
  private final SimpleMeterRegistry meters = new SimpleMeterRegistry();
  private final Jobs operator = Jobs.on(store, LocksOptions.on(time));
  private final Map<String, ClientScheduler> processes = new HashMap<>();
  private final List<Run> begun = new ArrayList<>();
  private JobOptions how = JobOptions.DEFAULT;
  private Duration length = SECOND;
  private Predicate<Run> fails = run -> run.scheduled().equals(at("01:00"));

  private Job job() {
    return job(Duration.ofMinutes(1));
  }

  private Job job(Duration period) {
    return Job.of(
        "bill",
        Ticks.every("bill", period),
        (scheduler, run, authority) -> {
          begun.add(run);
          return fails.test(run)
              ? TimedWork.failing(scheduler, length)
              : TimedWork.start(scheduler, length, run, done -> {});
        });
  }

  private Jobs start(String name, Job job) {
    processes.put(name, time.client(name));
    var options = LocksOptions.on(processes.get(name)).owner(name).meters(meters);
    var jobs = Jobs.on(store, options.random(new SplittableRandom(name.hashCode())));
    jobs.start(how, job);
    return jobs;
  }

  private static Instant at(String minutesAndSeconds) {
    return Instant.parse("2026-01-01T00:" + minutesAndSeconds + "Z");
  }

  private void passTo(String clock) {
    time.advance(Duration.between(time.clock().wallTime(), at(clock)));
  }

  private <T> T get(CompletionStage<T> stage) {
    return VirtualTime.await(time, stage, Duration.ofMinutes(1));
  }

  private static String clock(Instant time) {
    return time.toString().substring(14, 19);
  }

  /** Compares the runs that began, each as {@code TICK#ATTEMPT}. */
  private void assertBegun(String... expected) {
    assertEquals(
        List.of(expected),
        begun.stream().map(run -> clock(run.scheduled()) + "#" + run.attempt()).toList());
  }

  private void assertRefused(Class<? extends HoldfastException> type, String why, Instant tick) {
    Throwable refusal =
        get(operator.retryAsync("bill", tick).handle((_, error) -> Waiting.causeOf(error)));
    assertTrue(assertInstanceOf(type, refusal).getMessage().contains(why), refusal::toString);
  }

  private JobStatus status() {
    return get(operator.statusAsync("bill"));
  }

  private Bucket bucket() {
    return get(store.bucketAsync(Jobs.BUCKET));
  }

  private JobReport report() {
    var entries = get(bucket().entriesAsync(JobReport.FILTERS.toArray(String[]::new))).items();
    return JobReport.of(Jobs.BUCKET, entries, time.clock().wallTime()).getFirst();
  }

  private double count(String meter) {
    return meters.get("holdfast.job." + meter).counter().count();
  }

  @Test
  void shouldDoubleTheBackoffUpToItsMaximumAndThenGiveUp() {
    start("a", job().retrying(5, Duration.ofSeconds(2), Duration.ofSeconds(5)));

    passTo("01:59");

    assertBegun("01:00#1", "01:00#2", "01:00#3", "01:00#4", "01:00#5");
    assertEquals(
        List.of("01:00", "01:03", "01:08", "01:14", "01:20"),
        begun.stream().map(run -> clock(run.started())).toList());
    assertEquals(List.of(), status().pending());
    assertEquals(4, count("retries"));
    assertEquals(1, count("exhausted"));
    assertEquals(1, meters.get("holdfast.job.lateness").timer().count());
  }

  @Test
  void shouldRetryARerunningJobAfterASecondUntilItSucceeds() {
    fails = run -> run.attempt() < 3;
    start("a", job().rerunning());

    passTo("01:59");

    assertBegun("01:00#1", "01:00#2", "01:00#3");
    assertEquals(at("01:02"), begun.get(1).started());
    assertTrue(begun.get(1).isRerun());
    assertEquals(JobReport.State.OK, report().state());
    assertEquals(0, count("exhausted"));
  }

  @Test
  void shouldKeepTheAttemptsThatWereSetBeforeRerunning() {
    start("a", job().retrying(1, SECOND).rerunning());

    passTo("01:59");

    assertBegun("01:00#1");
  }

  @Test
  void shouldRetryARunThatExceedsItsTimeLimit() {
    fails = _ -> false;
    length = Duration.ofSeconds(30);
    start("a", job().retrying(2, SECOND).timeLimit(SECOND));

    passTo("01:59");

    assertBegun("01:00#1", "01:00#2");
  }

  @ParameterizedTest(name = "spread: {0}")
  @ValueSource(booleans = {true, false})
  void shouldContinueTheAttemptsInAnotherProcessAfterACrash(boolean spread) {
    how = spread ? JobOptions.DEFAULT.spread() : JobOptions.DEFAULT.onLeader();
    Job job = job().retrying(3, Duration.ofSeconds(10));
    start("a", job);
    start("b", job);
    passTo("01:15");
    assertEquals(
        List.of(new PendingAttempt(at("01:00"), 3, at("01:32"), false)), status().pending());

    processes.get(begun.getLast().by()).kill();
    passTo("01:59");

    assertBegun("01:00#1", "01:00#2", "01:00#3");
    assertEquals(at("01:32"), begun.getLast().started());
    assertTrue(begun.getLast().token().isAfter(begun.get(1).token()));
  }

  @Test
  void shouldRunTheNextTickOnTimeAndKeepTheAttemptsOfTheFailedOne() {
    fails = fails.and(run -> run.attempt() < 3);
    start("a", job().retrying(3, Duration.ofSeconds(70)).keeping(1));

    passTo("02:05");
    assertEquals(JobReport.State.FAILING, report().state());
    assertEquals("its tick of 2026-01-01T00:01:00Z waits for attempt 2", report().warning());
    passTo("04:50");
    assertEquals(at("05:00"), report().nextTick());
    passTo("05:30");

    assertBegun("01:00#1", "02:00#1", "01:00#2", "03:00#1", "04:00#1", "01:00#3", "05:00#1");
    assertEquals(JobReport.State.OK, report().state());
    assertEquals(List.of(7L), status().runs().stream().map(Run::number).toList());
  }

  @Test
  void shouldRepeatAnInterruptedAttemptAtAnEarlierTickEvenIfItWasTheLast() {
    Job job = job().retrying(2, Duration.ofSeconds(70));
    start("a", job);
    passTo("02:11.500");

    processes.get("a").kill();
    start("b", job);
    passTo("03:30");

    assertBegun("01:00#1", "02:00#1", "01:00#2", "01:00#3", "03:00#1");
  }

  @Test
  void shouldRetryAlthoughATickIsAlwaysDue() {
    length = Duration.ofSeconds(70);
    start("a", job().retrying(2, SECOND));

    passTo("05:50");

    assertBegun("01:00#1", "02:00#1", "03:00#1", "01:00#2", "05:00#1");
  }

  @Test
  void shouldSuspendRetriesDuringAPauseUnlessOneIsRequested() {
    start("a", job().retrying(3, Duration.ofSeconds(10)));
    passTo("01:05");
    get(operator.pauseAsync("bill"));

    passTo("02:10");
    assertBegun("01:00#1");
    get(operator.retryAsync("bill", at("01:00")));
    passTo("02:50");
    assertBegun("01:00#1", "01:00#2");
    get(operator.resumeAsync("bill"));
    passTo("02:55");

    assertBegun("01:00#1", "01:00#2", "01:00#3");
  }

  @Test
  void shouldDropPendingAttemptsOnceTheJobNoLongerRetries() {
    Jobs jobs = start("a", job().retrying(3, Duration.ofSeconds(30)));
    passTo("01:05");

    jobs.remove("bill");
    jobs.add(job());
    passTo("01:59");

    assertBegun("01:00#1");
    assertEquals(List.of(), status().pending());
  }

  @Test
  void shouldBoundThePendingAttempts() {
    fails = _ -> true;
    length = Duration.ZERO;
    start("a", job(SECOND).retrying(2, Duration.ofHours(1)));

    passTo("02:00");

    assertEquals(100, status().pending().size());
    assertTrue(count("exhausted") > 0);
    assertRefused(HoldfastException.class, "100 ticks already wait", at("01:59"));
  }

  @Test
  void shouldRunAFailedTickOnceMoreOnRequest() {
    start("a", job());
    passTo("02:10");
    fails = _ -> false;

    get(operator.retryAsync("bill", at("01:00")));
    passTo("02:10.500");
    assertRefused(AlreadyExistsException.class, "it is running", at("01:00"));
    passTo("03:10");

    assertBegun("01:00#1", "02:00#1", "01:00#2", "03:00#1");
    assertRefused(AlreadyExistsException.class, "it has succeeded", at("01:00"));
    for (Instant unknown : List.of(at("01:30"), at("00:00"), at("09:00"), Instant.MIN)) {
      assertRefused(NotFoundException.class, "no stored run", unknown);
    }
  }

  @Test
  void shouldRunMissedAndSkippedTicksOnRequest() {
    fails = _ -> false;
    Job job = job().startingDeadline(SECOND);
    start("a", job);
    passTo("01:30");
    processes.get("a").kill();
    passTo("04:10");
    start("b", job);
    passTo("04:30");
    assertEquals(Outcome.MISSED, status().runs().getFirst().outcome());

    get(operator.retryAsync("bill", at("02:00")));
    passTo("04:40");
    assertEquals(JobReport.State.MISSED, report().state());
    get(operator.retryAsync("bill", at("04:00")));
    passTo("04:50");

    assertBegun("01:00#1", "02:00#1", "04:00#1");
    assertEquals(JobReport.State.OK, report().state());
    assertRefused(NotFoundException.class, "no stored run", at("02:30"));
  }

  @Test
  void shouldNotRepeatASucceededTickWhoseRecordATriggerHasReplaced() {
    fails = _ -> false;
    start("a", job().keeping(1));
    passTo("01:10");
    get(operator.triggerAsync("bill"));
    passTo("01:20");

    assertRefused(NotFoundException.class, "no stored run", at("01:00"));
  }

  @Test
  void shouldRunAnInterruptedTickOnRequestOnceAProcessStarts() {
    start("a", job());
    passTo("01:00.500");
    processes.get("a").kill();
    passTo("01:20");

    get(operator.retryAsync("bill", at("01:00")));
    get(operator.retryAsync("bill", at("01:00")));
    start("b", job());
    passTo("01:59");

    assertBegun("01:00#1", "01:00#2");
  }

  @Test
  void shouldIgnoreMalformedPendingAttempts() {
    fails = _ -> false;
    start("a", job().rerunning());
    passTo("00:30");

    get(bucket().putAsync("job.bill.retries", Bytes.utf8("a b c d\n\nnonsense")));
    passTo("01:30");

    assertBegun("01:00#1");
  }

  @Test
  void shouldRejectAPolicyThatIsOutOfRange() {
    assertThrows(InvalidArgumentException.class, () -> job().retrying(0, SECOND));
    assertThrows(InvalidArgumentException.class, () -> job().retrying(1_001, SECOND));
    assertThrows(InvalidArgumentException.class, () -> job().retrying(2, Duration.ZERO));
    assertThrows(InvalidArgumentException.class, () -> job().retrying(2, Duration.ofDays(366)));
    var shorter =
        assertThrows(
            InvalidArgumentException.class, () -> job().retrying(2, Duration.ofSeconds(5), SECOND));
    assertTrue(shorter.getMessage().contains("the maximum backoff must be 5 s to 365 days"));
  }
}
