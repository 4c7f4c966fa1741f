package io.holdfast.recipes;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.kv.cluster.ProgressListener;
import io.holdfast.net.remote.RemoteOptions;
import io.holdfast.net.remote.RemoteStore;
import io.holdfast.node.HoldfastNode;
import io.holdfast.raft.Recovery;
import io.holdfast.raft.RecoveryOptions;
import io.holdfast.schedule.Job;
import io.holdfast.schedule.JobStatus;
import io.holdfast.schedule.Jobs;
import io.holdfast.schedule.Run;
import io.holdfast.testkit.Eventually;
import io.holdfast.testkit.OwnAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.time.ZoneOffset;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A job runner stays up while its server is restored from a backup. */
@Tag("G46")
@Tag("extended")
@Timeout(120)
class RestoredJobsTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(30);
  private static final String JOB = "report";

  @TempDir Path folder = Path.of("");

  @Test
  void shouldContinueTheRunHistoryWithAHigherFencingTokenAfterARestore() throws Exception {
    InetSocketAddress address = OwnAddress.choose().free(1).get(0);
    Path backup = folder.resolve("backup");
    HoldfastNode old = start("old", address);
    try (var store = RemoteStore.connect(RemoteOptions.to(old.url().orElseThrow()).build());
        var runner = Jobs.on(store)) {
      Run saved;
      Run lost;
      try (old) {
        runner.start(Job.cron(JOB, "0 0 29 2 *", ZoneOffset.UTC, run -> {}));
        Eventually.until(TIMEOUT, "the job's definition", () -> !runner.statuses().isEmpty());
        runner.pause(JOB);
        saved = trigger(runner);
        old.backup(backup);
        lost = trigger(runner);
        runner.resume(JOB);
      }

      Recovery.with(new RecoveryOptions(null, Duration.ofSeconds(5), ProgressListener.NONE))
          .restore(backup, folder.resolve("new"));

      try (var restored = start("new", address);
          var operator = Jobs.on(restored.store())) {
        assertEquals(new JobStatus(JOB, true, List.of(saved), List.of()), operator.status(JOB));
        Run next = trigger(operator);
        assertEquals(saved.number() + 1, next.number());
        assertTrue(next.token().compareTo(lost.token()) > 0, next + " after " + lost);
        assertTrue(runner.drain(TIMEOUT));
      }
    } finally {
      old.close();
    }
  }

  private HoldfastNode start(String directory, InetSocketAddress address) {
    return HoldfastNode.builder()
        .data(folder.resolve(directory))
        .listen(address.getHostString(), address.getPort())
        .start();
  }

  private static Run trigger(Jobs jobs) throws Exception {
    int before = jobs.status(JOB).runs().size();
    jobs.trigger(JOB);
    Eventually.until(
        TIMEOUT,
        "the triggered run",
        () -> {
          List<Run> runs = jobs.status(JOB).runs();
          return runs.size() > before && runs.get(0).outcome() == Run.Outcome.SUCCEEDED;
        });
    return jobs.status(JOB).runs().get(0);
  }
}
