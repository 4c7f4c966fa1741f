package io.holdfast.cli;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.cli.cluster.init.GeneratedCluster;
import io.holdfast.console.internal.inspect.Problem.Kind;
import io.holdfast.kv.BucketConfig;
import io.holdfast.kv.internal.tls.CertificateExpiry;
import io.holdfast.kv.time.Scheduler;
import io.holdfast.kv.time.ThreadScheduler;
import io.holdfast.locks.LocksOptions;
import io.holdfast.node.HoldfastNode;
import io.holdfast.raft.internal.options.DurableStoreOptions;
import io.holdfast.raft.internal.store.DurableStore;
import io.holdfast.schedule.Job;
import io.holdfast.schedule.Jobs;
import io.holdfast.simulation.support.ForwardingScheduler;
import io.holdfast.simulation.support.LogText;
import io.holdfast.testkit.Eventually;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.Semaphore;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests what remains of a clock that was ahead and has been corrected. */
@Tag("extended")
@Timeout(120)
class ClockAheadTest {
  private static final Duration LONG = Duration.ofSeconds(30);

  private final ThreadScheduler threads = ThreadScheduler.create("ahead");
  @TempDir Path directory;

  @AfterEach
  void stop() {
    threads.close();
  }

  @Test
  void shouldNoteAStoreTimeThatIsOverFiveMinutesAhead() throws Exception {
    try (var node = afterAWrite(Duration.ofMinutes(4))) {
      assertFalse(run(node, 0, "status").contains("note:"));
    }
    try (var log = new LogText();
        var node = afterAWrite(Duration.ofDays(7))) {
      Eventually.until(LONG, "the warning", () -> log.lines("is ahead of the leader's clock") == 1);
      String printed = run(node, 0, "status");
      assertTrue(printed.matches("(?s).*no problems\nnote: .*--token-floor.*"), printed);
      node.backup(directory.resolve("backup"));
    }
    String refusal =
        CommandOutput.of(2, "restore %1$s/backup --data %1$s/new".formatted(directory));
    assertTrue(refusal.contains("was once ahead"), refusal);
  }

  @Test
  @Repairs(Kind.JOB_AHEAD)
  void shouldReportAJobWhoseLastRunIsAheadUntilItsRunsAreDeleted() throws Exception {
    var runs = new Semaphore(0);
    Job job = Job.every("billing", Duration.ofSeconds(1), run -> runs.release());
    try (var node = HoldfastNode.builder().memory().listen(0).http(0).start()) {
      try (var early = Jobs.on(node.store(), LocksOptions.on(ahead(threads, Duration.ofDays(7))))) {
        early.start(job);
        runs.acquire();
      }
      try (var jobs = Jobs.on(node.store());
          var healthy = new RepairCheck.HealthyClient(node.store(), true)) {
        runs.drainPermits();
        jobs.start(job);
        RepairCheck.inGauge(node, Kind.JOB_AHEAD);
        String printed = run(node, 1, "status");
        assertTrue(printed.contains("Job 'billing': its last run is dated"), printed);
        run(node, 0, "job status --bucket=jobs billing");
        run(node, 0, "job rm --force --yes billing");
        runs.acquire();
        healthy.assertUnharmed("", Kind.JOB_AHEAD);
      }
    }
  }

  @Test
  void shouldRenewACaThatIsNotValidYet() throws Exception {
    var cluster = GeneratedCluster.write(directory, 1, Duration.ofDays(-365));
    String printed = cluster.run(0, "cluster renew --dir DIR");
    assertTrue(printed.contains("was not valid before"), printed);
    for (String file : List.of("ca.pem", "n1/ca.pem")) {
      CertificateExpiry.certificates(directory.resolve(file)).get(0).checkValidity();
    }
  }

  private HoldfastNode afterAWrite(Duration lead) throws InterruptedException {
    Path data = directory.resolve("data");
    try (var store =
        DurableStore.open(DurableStoreOptions.at(data).scheduler(ahead(threads, lead)).build())) {
      store.openOrCreateBucket(BucketConfig.of("B")).put("k", "v");
    }
    return HoldfastNode.builder().data(data).listen(0).start();
  }

  private static String run(HoldfastNode node, int exitCode, String command) {
    return CommandOutput.of(exitCode, command + " --url " + node.url().orElseThrow());
  }

  private static Scheduler ahead(Scheduler threads, Duration lead) {
    return new ForwardingScheduler(threads) {
      @Override
      public Instant wallTime() {
        return super.wallTime().plus(lead);
      }
    };
  }
}
