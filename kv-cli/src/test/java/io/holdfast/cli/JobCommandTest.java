package io.holdfast.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.cli.support.ExitCode;
import io.holdfast.node.HoldfastNode;
import io.holdfast.schedule.Job;
import io.holdfast.schedule.Jobs;
import io.holdfast.schedule.Work;
import io.holdfast.testkit.Eventually;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The commands on jobs: what they print, what they do, and how they exit. */
@Timeout(60)
@Tag("extended")
class JobCommandTest {
  private static final Duration LONG = Duration.ofSeconds(50);

  private final CommandsOnAServer job = new CommandsOnAServer("job");
  private final Jobs jobs = Jobs.on(job.store(), options -> options.owner("shop-1"));

  @AfterEach
  void stop() {
    jobs.close();
    job.close();
  }

  @Test
  void shouldPauseAndResumeAJobAndAllowATriggerWhilePaused() throws Exception {
    assertEquals("", job.done("ls"));
    job.refused(ExitCode.REFUSED, "job 'report' is unknown", "trigger", "report");
    jobs.start(Job.every("report", Duration.ofDays(300), run -> {}));
    Eventually.until(LONG, "a leader", () -> !job.done("ls").isEmpty());
    assertTrue(job.done("ls").startsWith("report "), job.printed());

    assertEquals("job 'report' is paused\n", job.done("pause", "report"));
    assertTrue(job.done("status", "report").startsWith("report: paused\n"), job.printed());
    assertEquals("job 'report' was triggered\n", job.done("trigger", "report"));
    Eventually.until(LONG, "a run", () -> job.done("status", "report").contains("succeeded"));
    assertTrue(job.done("ls").contains(" paused, run "), job.printed());
    assertTrue(job.printed().contains(", triggered at ") && job.printed().contains("by shop-1"));
    assertTrue(job.printed().matches("(?s).* took [\\d.]+ (ms|s|min)\\b.*"), job.printed());

    assertEquals("job 'report' resumes at its next tick\n", job.done("resume", "report"));
    assertTrue(job.done("status", "report").startsWith("report: not paused\n"), job.printed());
  }

  @Test
  void shouldShowAPendingAttemptAndRetryItsTickAtOnce() throws Exception {
    Work failingOnce =
        run -> {
          if (run.attempt() == 1) {
            throw new IllegalStateException("gateway 503");
          }
        };
    jobs.start(
        Job.every("bill", Duration.ofDays(300), failingOnce).retrying(2, Duration.ofDays(1)));
    Eventually.until(LONG, "the job", () -> !jobs.statuses().isEmpty());
    job.refused(ExitCode.REFUSED, "it has no run yet", "retry", "bill");
    jobs.trigger("bill");
    Eventually.until(LONG, "a failure", () -> !jobs.status("bill").pending().isEmpty());
    String tick = jobs.status("bill").runs().getFirst().scheduled().toString();
    assertTrue(
        job.done("status", "bill").contains("attempt 2 of the tick of " + tick + " is due at"));
    job.refused(ExitCode.USAGE, "a time with its offset", "retry", "bill", "yesterday");
    job.refused(ExitCode.REFUSED, "no stored run", "retry", "bill", "2020-01-01T03:00+01:00");

    assertEquals("job 'bill' will retry its tick of " + tick + "\n", job.done("retry", "bill"));

    Eventually.until(
        LONG,
        "a success",
        () ->
            job.done("status", "bill")
                .contains("run 2 succeeded, attempt 2 of the tick of " + tick));
    job.refused(ExitCode.REFUSED, "it has succeeded", "retry", "bill", tick);
  }

  @Test
  void shouldForgetAJobOnlyOnceItIsRetiredOrWhenForced() throws Exception {
    jobs.start(
        Job.every("a", Duration.ofDays(300), run -> {}),
        Job.every("b", Duration.ofDays(300), run -> {}));
    Eventually.until(
        LONG, "a leader", () -> job.run("status", "b") == 0 && job.printed().contains("led by"));
    job.refused(ExitCode.REFUSED, "a running process may still define it", "rm", "a");

    jobs.remove("a");
    Eventually.until(LONG, "the removal", () -> job.run("rm", "a") == 0);
    assertEquals("job 'a' is forgotten\n", job.printed());
    assertEquals(List.of(), job.store().bucket(Jobs.BUCKET).keys("job.a.>").items());
    job.refused(ExitCode.REFUSED, "job 'a' is unknown", "rm", "a");
    assertEquals("job 'b' is forgotten\n", job.done("rm", "b", "--force"));
  }

  @Test
  void shouldFindTheJobsOfAnotherBucket() throws Exception {
    job.refused(
        ExitCode.REFUSED,
        "bucket 'nightly' does not exist: check its name; the first job creates it",
        "ls",
        "--bucket",
        "nightly");
    try (var nightly = Jobs.on(job.store(), options -> options.bucket("nightly"))) {
      nightly.start(Job.every("clean", Duration.ofDays(300), run -> {}));
      Eventually.until(LONG, "a leader", () -> !nightly.statuses().isEmpty());

      assertTrue(job.done("ls", "--bucket", "nightly").startsWith("clean "), job.printed());
      assertTrue(job.done("ls").matches("clean .*; every 300d, next tick .*, bucket nightly\n"));
    }
    assertTrue(job.done("status", "clean").contains("warning: no process is running this job"));
    assertEquals("job 'clean' in bucket 'nightly' was triggered\n", job.done("trigger", "clean"));
    assertTrue(job.errors().contains("no process is running this job"), job.errors());
  }

  @ParameterizedTest
  @ValueSource(strings = {Jobs.BUCKET, "nightly"})
  void shouldReadOnlyTheNamedJob(String bucket) throws Exception {
    var meters = new SimpleMeterRegistry();
    try (var node = HoldfastNode.builder().memory().listen(0).meters(meters).start();
        var fleet = Jobs.on(node.store(), options -> options.bucket(bucket))) {
      fleet.start(Job.every("clean", Duration.ofDays(300), run -> {}));
      Eventually.until(LONG, "the job", () -> !fleet.statuses().isEmpty());
      String large = "x".repeat(50_000);
      node.store().bucket(bucket).put("job.other.run.0", large);
      node.store().bucket(bucket).put("lock.other", large);

      assertEquals(0, Holdfast.run("job", "pause", "clean", "--url", node.url().orElseThrow()));

      double sent = meters.get("holdfast.server.sent").counter().count();
      assertTrue(sent < large.length(), sent + " bytes");
    }
  }

  @Test
  void shouldNotCreateABucketWhenQueryingJobs() throws Exception {
    assertEquals("", job.done("ls"));
    job.refused(ExitCode.REFUSED, "job 'report' is unknown", "status", "report");
    assertEquals(List.of(), jobs.statuses());
    assertEquals(List.of(), job.store().buckets());
  }
}
