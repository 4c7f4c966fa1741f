package io.holdfast.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.jr.ob.JSON;
import io.holdfast.cli.held.StoreBuckets;
import io.holdfast.cli.support.ExitCode;
import io.holdfast.config.Audience;
import io.holdfast.config.ConfigView;
import io.holdfast.config.ConfigWriter;
import io.holdfast.config.Fleet;
import io.holdfast.config.Rollout;
import io.holdfast.config.internal.rollout.InstanceReports;
import io.holdfast.console.internal.inspect.Problem;
import io.holdfast.console.internal.inspect.Problem.Kind;
import io.holdfast.console.internal.inspect.Problems;
import io.holdfast.election.Elections;
import io.holdfast.election.PartitionWorker;
import io.holdfast.election.Partitions;
import io.holdfast.kv.BucketConfig;
import io.holdfast.kv.Bytes;
import io.holdfast.kv.Condition;
import io.holdfast.kv.LeaseRef;
import io.holdfast.kv.Transaction;
import io.holdfast.kv.Waiting;
import io.holdfast.kv.internal.LockLayout.Purpose;
import io.holdfast.locks.Locks;
import io.holdfast.locks.internal.protocol.LockRecord;
import io.holdfast.schedule.Job;
import io.holdfast.schedule.Jobs;
import io.holdfast.testkit.Eventually;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Plants problems, and repairs each with the command that {@code status} gives for it. */
@Timeout(60)
@Tag("extended")
class StatusCommandTest {
  private static final Duration LONG = Duration.ofSeconds(50);

  private final CommandsOnAServer status = new CommandsOnAServer("status");

  @AfterEach
  void stop() {
    status.close();
  }

  @Test
  void shouldReportNoProblemsAndCreateNoBucketsInAnEmptyStore() throws Exception {
    assertEquals("no problems\n", status.done("--timeout=20s"));
    assertEquals(List.of(), status.store().buckets());
    status.refused(ExitCode.REFUSED, "bucket 'typo' does not exist", "--bucket=typo");
  }

  @Test
  void shouldNotMistakeAnApplicationsKeysForLocksOrJobs() throws Exception {
    var bucket = status.store().createBucket(BucketConfig.of("app"));
    for (String key : List.of("lock.door", "queue.a.b.c", "rw.a.b.c.d", "job.a.run.1")) {
      bucket.put(key, "x");
    }
    status.store().createBucket(BucketConfig.of("cloud-instances")).put("vm-1", "x");
    assertEquals("no problems\n", status.done("--lock-threshold=0s"));
  }

  @Test
  @Repairs(Kind.DEADLOCK)
  void shouldSuggestAFixForADeadlockBetweenAMutexAndAReadWriteLock() throws Exception {
    var one = Executors.newSingleThreadExecutor();
    var other = Executors.newSingleThreadExecutor();
    try (var locks = Locks.on(status.store(), options -> options.bucket("team"))) {
      one.submit(() -> locks.mutex("ledger").acquire(LONG)).get();
      other.submit(() -> locks.readWriteLock("-stock").readLock().acquire(LONG)).get();
      var writer = one.submit(() -> locks.readWriteLock("-stock").writeLock().acquire(LONG));
      var _ = other.submit(() -> locks.mutex("ledger").acquire(LONG));

      repair(await("deadlock"));
      assertTrue(writer.get().held());
    } finally {
      one.shutdownNow();
      other.shutdownNow();
    }
  }

  @Test
  @Repairs({Kind.LOCK_LONG_HOLD, Kind.LOCK_LONG_WAIT})
  void shouldReportLongHoldsAndWaits() throws Exception {
    try (var locks = Locks.on(status.store())) {
      var hold = locks.semaphore("exports", 1).acquire(LONG);
      await();
      inspect(await(List.of("--lock-threshold=1ms"), "lock-long-hold"), "exports");

      var waiter = locks.semaphore("exports", 1).acquireAsync(LONG);
      inspect(await(List.of("--lock-threshold=1ms"), "lock-long-wait"), "exports");
      assertTrue(hold.held());
      assertEquals(0, Holdfast.run("lock", "evict", "exports", "--url", status.url()));
      assertTrue(waiter.get().held());
    }
  }

  @Test
  void shouldDistinguishElectionsAndPartitionsFromLocksByTheirRecords() throws Exception {
    try (var elections = Elections.on(status.store(), options -> options.bucket("leaders"));
        var partitions = Locks.on(status.store(), options -> options.purpose("partition"));
        var olderElections = Locks.on(status.store(), options -> options.bucket("elections"));
        var locks = Locks.on(status.store(), options -> options.bucket("seat-selection"))) {
      assertTrue(elections.election("scheduler").campaign(Bytes.EMPTY, LONG).isPresent());
      partitions.mutex("orders/1").acquire(LONG).updateValue(Bytes.utf8("rewritten"));
      olderElections.mutex("scheduler").acquire(LONG);
      locks.mutex("row7").acquire(LONG);

      var problems = await(List.of("--lock-threshold=0s"), "lock-long-hold");
      assertEquals("row7", problems.get(0).get("name"));
    }
  }

  @Test
  @Repairs(Kind.PARTITION_NO_OWNER)
  void shouldReportUnownedPartitionsUntilThePartitionSetIsRemoved() throws Exception {
    try (var partitions =
        Partitions.on(status.store(), options -> options.bucket("partitions-orders"))) {
      var worker =
          partitions
              .of("tenants", List.of("acme", "ü.1"))
              .run((tenant, hold) -> new CountDownLatch(1).await());
      Eventually.until(LONG, "the owner", () -> worker.owned().size() == 2);
      await(List.of("--lock-threshold", "1ms"));
      assertEquals(1, Holdfast.run("partition", "rm", "tenants", "--url", status.url()));
    }

    inspect(await("partition-no-owner"), "tenants/ü.1  unowned");

    assertEquals(0, Holdfast.run("partition", "rm", "tenants", "--url", status.url()));
    await();
  }

  private Partitions impatientPartitions() {
    return Partitions.on(status.store(), options -> options.leaseTtl(Duration.ofSeconds(1)));
  }

  @Test
  @Repairs(Kind.PARTITION_FAILING)
  void shouldReportAFailingPartitionWithItsErrorUntilItWorks() throws Exception {
    var broken = new AtomicBoolean(true);
    try (var partitions = impatientPartitions()) {
      partitions
          .of("tenants", List.of("acme", "other"))
          .repeat((tenant, hold) -> {
            if (broken.get() && tenant.equals("acme")) {
              throw new IllegalStateException("cannot reach postgres://app:hunter2@db");
            }
            return false;
          });

      var failing = await("partition-failing");
      assertTrue(failing.toString().contains("1 of 2, such as 'acme'"), failing.toString());
      inspect(failing, "IllegalStateException: cannot reach postgres://app:(secret)@db");
      assertFalse(status.printed().contains("hunter2"));
      broken.set(false);
      await();
    }
  }

  @Test
  @Repairs(Kind.PARTITION_WORKER)
  void shouldReportAWorkerThatKeepsRestarting() throws Exception {
    try (var partitions = impatientPartitions()) {
      var set = partitions.of("tenants", List.of("acme")).as("pod-0", LONG);
      for (int life = 0; life < 4; life++) {
        partitions.workers().forEach(PartitionWorker::close);
        var worker = set.repeat((tenant, hold) -> false);
        Eventually.until(LONG, "it runs", () -> !worker.owned().isEmpty());
      }

      var restarting = await("partition-worker");
      assertTrue(restarting.toString().contains("pod-0 keeps restarting"), restarting.toString());
      inspect(restarting, "tenants/acme  owned  pod-0");
    }
  }

  @Test
  @Repairs({Kind.PARTITION_STALLED, Kind.PARTITION_STUCK})
  void shouldReportACallThatHangsAndThenIgnoresItsInterrupts() throws Exception {
    var mayReturn = new CompletableFuture<Boolean>();
    try (var partitions = impatientPartitions()) {
      var hanging = new CompletableFuture<String>();
      var worker =
          partitions
              .of("tenants", List.of("a", "b"))
              .maxConcurrentCalls(1)
              .gracePeriod(Duration.ofMillis(50))
              .repeat((tenant, hold) -> hanging.complete(tenant) && mayReturn.join());

      inspect(await("partition-stalled"), "stalled: ");
      Eventually.until(
          LONG,
          "both are reported",
          () ->
              status.run("--json") == 1
                  && problems().toString().contains("2 of 2, such as 'a', 'b'"));
      worker.update(List.of());
      inspect(await("partition-stuck"), "tenants/" + hanging.get() + "  moving");
      mayReturn.complete(false);
      await();
    } finally {
      mayReturn.complete(false);
    }
  }

  @Test
  @Repairs({Kind.JOB_FAILING, Kind.JOB_NO_PROCESS})
  void shouldReportJobsThatFailOrThatNoProcessRuns() throws Exception {
    var broken = new AtomicBoolean(true);
    try (var jobs = Jobs.on(status.store(), options -> options.bucket("jobs-orders"))) {
      jobs.start(
          Job.every(
              "report",
              Duration.ofDays(300),
              run -> {
                if (broken.get()) {
                  throw new IllegalStateException("cannot reach postgres://app:hunter2@db");
                }
              }));
      Eventually.until(LONG, "a leader", () -> !jobs.statuses().isEmpty());
      jobs.trigger("report");
      var failing = await("job-failing");
      assertEquals(-1, failing.toString().indexOf("hunter2"), failing.toString());
      broken.set(false);
      inspect(failing, "cannot reach");
      assertEquals(1, jobs.status("report").runs().size());
      jobs.trigger("report");
      await();
    }
    inspect(await("job-no-process"), "no process is running this job");
    await("job-no-process");
    try (var jobs = Jobs.on(status.store(), options -> options.bucket("jobs-orders"))) {
      jobs.start(Job.every("report", Duration.ofDays(300), run -> {}));
      await();
    }
  }

  @Test
  @Repairs({Kind.JOB_OVER_LIMIT, Kind.JOB_MISSED})
  void shouldReportAHungJobAsOverItsTimeLimitAndAsMissedAfterARestart() throws Exception {
    var hang = new CompletableFuture<Void>();
    try {
      try (var jobs = Jobs.on(status.store(), options -> options.closeTimeout(Duration.ZERO))) {
        jobs.start(
            Job.every("export", Duration.ofDays(300), run -> hang.join())
                .timeLimit(Duration.ofMillis(100)));
        Eventually.until(LONG, "a leader", () -> !jobs.statuses().isEmpty());
        jobs.trigger("export");
        inspect(await("job-over-limit"), "still active after its time limit of 100ms");
      }
      try (var restarted = Jobs.on(status.store())) {
        restarted.start(Job.every("export", Duration.ofDays(300), run -> {}));
        inspect(await("job-missed"), "was interrupted");
        restarted.trigger("export");
        await();
      }
    } finally {
      hang.complete(null);
    }
  }

  @Test
  @Repairs(Kind.JOB_OVERRUNNING)
  void shouldShowTheRunsOfAnOverrunningJob() throws Exception {
    var hang = new CompletableFuture<Void>();
    try (var jobs = Jobs.on(status.store())) {
      jobs.start(Job.every("poll", Duration.ofSeconds(1), run -> hang.get()));
      inspect(await("job-overrunning"), "still active when the tick");
      hang.complete(null);
      await();
    }
  }

  @Test
  @Repairs(Kind.JOB_SCHEDULES_DIFFER)
  void shouldReportProcessesThatDisagreeAboutASchedule() throws Exception {
    try (var newer = Jobs.on(status.store(), options -> options.owner("new-1"))) {
      try (var older = Jobs.on(status.store())) {
        older.start(Job.every("report", Duration.ofDays(300), run -> {}));
        Eventually.until(
            LONG,
            "a leader",
            () ->
                status.store().buckets().size() == 1
                    && status.store().bucket(Jobs.BUCKET).get("lock.jobs").isPresent()
                    && !older.statuses().isEmpty());
        newer.start(Job.every("report", Duration.ofDays(600), run -> {}));
        inspect(await("job-schedules-differ"), "another schedule: every 600d (new-1");
      }
      await();
    }
  }

  /** A tick is overdue after 30 s, so this checks the buckets at a later time. */
  @Test
  @Repairs(Kind.JOB_OVERDUE)
  void shouldReportAJobAsOverdueWhenTheLeaderNoLongerDefinesIt() throws Exception {
    try (var earlier = Jobs.on(status.store())) {
      earlier.start(Job.every("retired", Duration.ofDays(1), run -> {}));
      Eventually.until(LONG, "the job", () -> earlier.statuses().size() == 1);
    }
    try (var jobs = Jobs.on(status.store())) {
      jobs.start(Job.every("other", Duration.ofDays(36_500), run -> {}));
      Eventually.until(
          LONG,
          "a leader",
          () ->
              jobs.statuses().size() == 2
                  && status.store().bucket(Jobs.BUCKET).get("lock.jobs").isPresent());

      Problem overdue = problemsInTwoDays().get(0);
      assertEquals(Kind.JOB_OVERDUE, overdue.kind());
      RepairCheck.inGauge(status.node(), Kind.JOB_OVERDUE, Duration.ofDays(2));
      inspect(
          List.of(
              Map.of(
                  "kind", "job-overdue", "remedy", overdue.remedy(), "command", overdue.command())),
          "retired: not paused");
      assertEquals(1, problemsInTwoDays().size());
      jobs.pause("retired");
      assertEquals(List.of(), problemsInTwoDays());
    }
  }

  private List<Problem> problemsInTwoDays() throws InterruptedException {
    var problems = new Problems();
    problems.checkBuckets(
        StoreBuckets.all(status.store(), List.of()),
        Instant.now().plus(Duration.ofDays(2)),
        Problems.LOCK_THRESHOLD);
    return problems.list();
  }

  @Test
  void shouldReportAStuckLockInABucketOfJobs() throws Exception {
    try (var jobs = Jobs.on(status.store());
        var locks = Locks.on(status.store(), options -> options.bucket(Jobs.BUCKET))) {
      jobs.start(Job.every("report", Duration.ofDays(300), run -> {}));
      Eventually.until(LONG, "a leader", () -> !jobs.statuses().isEmpty());
      locks.mutex("stuck").acquire(LONG);
      await(List.of("--lock-threshold=0s"), "lock-long-hold");
    }
  }

  @Test
  @Repairs(Kind.LOCK_FOREIGN)
  void shouldSuggestAFixForAManuallyWrittenKeyThatBlocksALock() throws Exception {
    try (var locks = Locks.on(status.store())) {
      locks.mutex("door").acquire(LONG).close();
      status.store().bucket(Locks.BUCKET).put("lock.door", "by hand");
      var waiter = locks.mutex("door").acquireAsync(LONG);

      repair(await("lock-foreign"));

      assertTrue(waiter.get().held());
    }
  }

  @Test
  @Repairs(Kind.ELECTION_NO_LEADER)
  void shouldReportALeaderlessElectionWhenTheFirstCandidateHangs() throws Exception {
    var bucket = status.store().createBucket(BucketConfig.of("leaders"));
    var lease = new LeaseRef("lease.1", bucket.put("lease.1", "hung"));
    var ticket = new LockRecord("a".repeat(32), lease, "hung", Bytes.EMPTY, Purpose.ELECTION);
    bucket.commit(
        Transaction.when(new Condition.LeaseAlive(lease))
            .then(ticket.put("queue.scheduler.1.a"))
            .build());

    inspect(await("election-no-leader"), "scheduler");

    bucket.delete(lease.key());
    await();
  }

  @Test
  @Repairs(Kind.ROLLOUT_WITHDRAWN)
  void shouldSuggestAFixForAWithdrawnConfigRollout() throws Exception {
    var bucket = status.store().createBucket(BucketConfig.builder("app").history(5).build());
    bucket.put("port", "25");
    try (var view = ConfigView.on(status.store(), "app", options -> options.instance("web-1"))) {
      var port = view.value("port", 1);
      Rollout.on(bucket)
          .stage(
              ConfigWriter.on(bucket).edit().put("port", "few"),
              Audience.percent(100).maxRejections(0));

      repair(await("rollout-withdrawn"));

      assertEquals(25, port.get());
    }
  }

  @Test
  @Repairs({Kind.REFRESH_FAILED, Kind.RESTART_NEEDED})
  void shouldReportSettingsThatAnInstanceHasNotApplied() throws Exception {
    status.store().createBucket(BucketConfig.of("app"));
    var reports = Waiting.on(InstanceReports.openBucket(status.store(), "app"));

    reports.put("web-1", "revision=0\nstate=CURRENT\nfailed=mail\n");
    inspect(await("refresh-failed"), "failed to refresh bean 'mail'");

    reports.put("web-1", "revision=0\nstate=CURRENT\nrestart=pool.max\n");
    inspect(await("restart-needed"), "needs a restart to apply pool.max");
  }

  @Test
  @Repairs(Kind.SETTING_REJECTED)
  void shouldReportRejectedSettings() throws Exception {
    var bucket = status.store().createBucket(BucketConfig.builder("app").history(5).build());
    bucket.put("port", "25");
    try (var view = ConfigView.on(status.store(), "app", options -> options.instance("web-1"))) {
      view.value("port", 1);
      view.ready(LONG);
      bucket.put("port", "many");
      bucket.put("host", "later");
      repair(await(List.of("--bucket=app"), "setting-rejected"));
      assertEquals("later", bucket.get("host").orElseThrow().value().utf8());

      Rollout.on(bucket)
          .stage(ConfigWriter.on(bucket).edit().put("port", "few"), Audience.percent(100));
      repair(await("setting-rejected"));
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void shouldNotChangeAValueThatAnotherInstanceUses(boolean acceptedAnEarlierValue)
      throws Exception {
    var bucket = status.store().createBucket(BucketConfig.builder("app").history(5).build());
    bucket.put("timeout", acceptedAnEarlierValue ? "5" : "30s");
    try (var healthy = ConfigView.on(status.store(), "app", options -> options.instance("web-1"));
        var faulty = ConfigView.on(status.store(), "app", options -> options.instance("canary"))) {
      var timeout = healthy.value("timeout", "default");
      faulty.value("timeout", 1);
      faulty.ready(LONG);
      if (acceptedAnEarlierValue) {
        bucket.put("timeout", "30s");
      }
      Eventually.until(
          LONG, "both reports", () -> Fleet.of(status.store(), "app").instances().size() == 2);
      var problems = await("setting-rejected");
      assertTrue(problems.toString().contains("1 of 2 instances (canary)"), problems::toString);
      inspect(problems, "rejects revision");
      assertEquals("30s", timeout.get());
    }
  }

  @Test
  void shouldNotRollBackKeysBelowARejectedKey() throws Exception {
    var bucket = status.store().createBucket(BucketConfig.builder("app").history(5).build());
    bucket.put("timeout", "5");
    try (var view = ConfigView.on(status.store(), "app", options -> options.instance("web-1"))) {
      view.value("timeout", 1);
      view.ready(LONG);
      bucket.put("timeout", "five");
      bucket.put("timeout.read", "2s");
      repair(await("setting-rejected"));
    }
  }

  @Test
  @Repairs(Kind.ROLLOUT_HIDES_CHANGE)
  void shouldNeitherHideNorUndoANewerChangeSilently() throws Exception {
    var bucket = status.store().createBucket(BucketConfig.builder("app").history(5).build());
    String url = " --url=" + status.url();
    bucket.put("timeout", "10s");
    CommandOutput.of(0, "config stage app timeout=3s --label=ring=canary" + url);
    assertFalse(CommandOutput.of(0, "config set app other=1" + url).contains("warning"));
    await();
    for (String command :
        List.of(
            "set app timeout=10s",
            "rollback app 1",
            "set app timeout=60s",
            "stage app --percent=50")) {
      String printed = CommandOutput.of(0, "config " + command + url);
      assertTrue(printed.contains("hides the stored value of timeout"), command + ": " + printed);
    }
    try (var view = ConfigView.on(status.store(), "app", options -> options.instance("web-1"))) {
      view.ready(LONG);
      inspect(await("rollout-hides-change"), "staged at revision 2");
    }
    assertTrue(
        CommandOutput.of(1, "config promote app" + url)
            .contains("would undo a newer change of timeout"));
    assertEquals("60s", bucket.get("timeout").orElseThrow().value().utf8());
    assertTrue(CommandOutput.of(0, "config promote app --force" + url).contains("60s -> 3s"));
    await();
  }

  @ParameterizedTest
  @ValueSource(strings = {"timeout=10s", "--unset=retries"})
  void shouldNotUndoASetThatRepeatsTheStoredValue(String revert) throws Exception {
    status.store().createBucket(BucketConfig.builder("app").build()).put("timeout", "10s");
    String url = " --url=" + status.url();
    CommandOutput.of(0, "config stage app timeout=3s retries=1" + url);

    CommandOutput.of(0, "config set app " + revert + url);

    assertTrue(CommandOutput.of(1, "config promote app" + url).contains("would undo"));
  }

  @Test
  void shouldCheckTheOtherBucketsIfOneHasMalformedData() throws Exception {
    for (String name : List.of("a", "a-instances", "b-instances")) {
      status.store().createBucket(BucketConfig.builder(name).history(2).build());
    }
    status.store().bucket("a").put("_staged", "percent=100\nput.a..b=1");
    status
        .store()
        .createBucket(BucketConfig.builder("b").build())
        .put("_staged", "percent=100\nput.a=1\nwithdrawn=it was refused");

    String printed = CommandOutput.of(1, "status --url=" + status.url());

    assertTrue(printed.contains("withdrawn") && printed.contains("bucket 'a'"), printed);
  }

  /** The settings of a mail server. */
  public record Mail(String host, int port) {}

  @Test
  void shouldSuggestRollingBackOnlyTheRejectedKeyOfAMultiKeyChange() throws Exception {
    var bucket = status.store().createBucket(BucketConfig.builder("app").history(5).build());
    ConfigWriter.on(bucket)
        .edit()
        .put("mail.host", "smtp")
        .put("mail.port", "25")
        .put("z", "1")
        .commit();
    try (var view = ConfigView.on(status.store(), "app", options -> options.instance("web-1"))) {
      var mail = view.bind("mail", Mail.class);
      view.ready(LONG);
      ConfigWriter.on(bucket).edit().put("limits.parallel", "3").put("mail.port", "many").commit();

      repair(await("setting-rejected"));

      assertEquals(new Mail("smtp", 25), mail.get());
      assertEquals("3", bucket.get("limits.parallel").orElseThrow().value().utf8());
    }
  }

  @Test
  void shouldSuggestRollingBackToTheLastValidValueAfterSeveralRejections() throws Exception {
    var bucket = status.store().createBucket(BucketConfig.builder("app").history(5).build());
    bucket.put("parallel", "10");
    try (var view = ConfigView.on(status.store(), "app", options -> options.instance("web-1"))) {
      view.value("parallel", 1);
      view.ready(LONG);
      bucket.put("parallel", "ten");
      bucket.put("parallel", "10x");

      repair(await("setting-rejected"));

      assertEquals("10", bucket.get("parallel").orElseThrow().value().utf8());
    }
  }

  @Test
  void shouldNotDeleteASettingWhoseFirstValueIsRejected() throws Exception {
    var bucket = status.store().createBucket(BucketConfig.builder("app").history(5).build());
    try (var view = ConfigView.on(status.store(), "app", options -> options.instance("web-1"))) {
      view.value("parallel", 1);
      view.ready(LONG);
      bucket.put("parallel", "ten");

      inspect(await("setting-rejected"), "rejects revision 1");
    }
  }

  @Test
  void shouldShowTheRejectionsIfTheHistoryHasNoValidValue() throws Exception {
    var bucket = status.store().createBucket(BucketConfig.builder("app").history(2).build());
    bucket.put("mail.host", "smtp");
    bucket.put("mail.port", "25");
    try (var view = ConfigView.on(status.store(), "app", options -> options.instance("web-1"))) {
      view.bind("mail", Mail.class);
      view.ready(LONG);
      bucket.put("mail.port", "many");
      bucket.put("mail.port", "more");

      inspect(await("setting-rejected"), "rejects revision");
    }
  }

  @Test
  void shouldShowTheRejectionsIfTheInstanceNeverSawAValidValue() throws Exception {
    var bucket = status.store().createBucket(BucketConfig.builder("app").history(5).build());
    bucket.put("port", "some");
    bucket.put("port", "many");
    try (var view = ConfigView.on(status.store(), "app", options -> options.instance("web-1"))) {
      view.value("port", 1);

      inspect(await("setting-rejected"), "rejects revision");
    }
  }

  @Test
  void shouldNotSuggestARollbackWithoutHistory() throws Exception {
    var bucket = status.store().createBucket(BucketConfig.of("app"));
    bucket.put("port", "25");
    try (var view = ConfigView.on(status.store(), "app", options -> options.instance("web-1"))) {
      view.value("port", 1);
      bucket.put("port", "many");
      assertEquals("holdfast config status app", await("setting-rejected").get(0).get("command"));
    }
  }

  @Test
  @Repairs({Kind.STORE_FULL, Kind.STORE_NEARLY_FULL})
  void shouldReportAFullStore() throws Exception {
    status.store().createBucket(BucketConfig.of("data")).put("large", "x".repeat(100_000));
    assertEquals(0, Holdfast.run("quota", "110k", "--url", status.url()));
    repair(await("store-nearly-full"));
    assertEquals(0, Holdfast.run("quota", "80k", "--url", status.url()));
    var full = await("store-full");
    status.run("--timeout=20s");
    assertTrue(status.printed().startsWith("error: Full: writes are refused."), status.printed());
    repair(full);
  }

  @Test
  void shouldWarnOfAQuotaAboveAThirdOfTheHeap() {
    long third = Runtime.getRuntime().maxMemory() / 3;
    assertEquals(0, Holdfast.run("quota", Long.toString(third), "--url", status.url()));
    assertFalse(status.errors().contains("holdfast: warning"), status.errors());
    assertEquals(0, Holdfast.run("quota", Long.toString(third + 1), "--url", status.url()));
    assertTrue(status.errors().contains("holdfast: warning: a node can run out"), status.errors());
  }

  private List<Map<?, ?>> await(String... kinds) throws Exception {
    return await(List.of(), kinds);
  }

  /** Waits until exactly these kinds are listed, and checks the exit code. */
  private List<Map<?, ?>> await(List<String> options, String... kinds) throws Exception {
    var arguments = new ArrayList<>(List.of("--json"));
    arguments.addAll(options);
    Eventually.until(
        LONG,
        List.of(kinds).toString(),
        () ->
            status.run(arguments.toArray(String[]::new)) == Math.min(1, kinds.length)
                && problems().stream()
                    .map(each -> each.get("kind"))
                    .toList()
                    .equals(List.of(kinds)));
    for (String kind : kinds) {
      if (kind.startsWith("lock-long")) {
        RepairCheck.inGauge(status.node(), RepairCheck.kind(kind), Duration.ofHours(1));
      } else {
        RepairCheck.inGauge(status.node(), RepairCheck.kind(kind));
      }
    }
    return problems();
  }

  private List<Map<?, ?>> problems() throws IOException {
    return ((List<?>) JSON.std.mapFrom(status.printed()).get("problems"))
        .stream().<Map<?, ?>>map(each -> (Map<?, ?>) each).toList();
  }

  private void repair(List<Map<?, ?>> problems) throws Exception {
    runCommand(problems);
    await();
  }

  /** Runs a command that only shows more. */
  private void inspect(List<Map<?, ?>> problems, String expected) throws Exception {
    int before = status.printed().length();
    runCommand(problems);
    assertTrue(status.printed().substring(before).contains(expected), status.printed());
  }

  private void runCommand(List<Map<?, ?>> problems) throws Exception {
    String command = String.valueOf(problems.get(0).get("command"));
    var words = new ArrayList<>(List.of(command.replace("'", "").split(" ", -1)));
    words.add(Math.min(3, words.size()), "--url=" + status.url());
    words.remove("holdfast");
    Kind kind = RepairCheck.kind(problems.get(0).get("kind"));
    boolean hasRoom = kind != Kind.STORE_FULL && kind != Kind.STORE_NEARLY_FULL;
    try (var healthy = new RepairCheck.HealthyClient(status.store(), hasRoom)) {
      assertEquals(0, Holdfast.run(words.toArray(String[]::new)), command + ": " + status.errors());
      healthy.assertUnharmed(String.valueOf(problems.get(0).get("remedy")), kind);
    }
  }
}
