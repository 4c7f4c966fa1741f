package io.holdfast.compatibility;

import static io.holdfast.compatibility.BillingWorker.JOB;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.kv.BucketConfig;
import io.holdfast.kv.Bytes;
import io.holdfast.node.HoldfastNode;
import io.holdfast.schedule.Jobs;
import io.holdfast.schedule.Run;
import io.holdfast.testkit.Eventually;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests a job that moves between the current build and the latest release while a tick fails. */
@Tag("compatibility")
@Timeout(900)
class JobRetryUpgradeIT {
  private final HoldfastNode node = HoldfastNode.builder().memory().listen(0).start();
  private final Jobs jobs = Jobs.on(node.store());
  private final List<Process> workers = new ArrayList<>();

  @TempDir Path directory;

  @AfterEach
  void stop() {
    workers.forEach(worker -> worker.destroyForcibly().onExit().join());
    jobs.close();
    node.close();
  }

  @Test
  void shouldRepeatNoTickInTheReleaseAfterARetry() throws Exception {
    var billing = node.store().createBucket(BucketConfig.builder(BillingWorker.BUCKET).build());
    start(Build.CURRENT, "before");
    await("a second tick", run -> run.number() > 1 && !run.isRerun());
    Instant failing =
        Instant.parse(billing.get(BillingWorker.FAILING).orElseThrow().value().utf8());
    // During the pause, the newest of all records becomes that of the oldest tick.
    jobs.pause(JOB);
    int attempt = requestAttempt(failing);
    await("the retry", run -> run.attempt() == attempt && run.ended() != null);
    drain();
    assertEquals(failing, jobs.status(JOB).runs().getFirst().scheduled());
    // A resume would skip the ticks so far, whatever the records say.
    node.store().bucket(Jobs.BUCKET).put("job.bill.ticks", failing.minusSeconds(1).toString());

    start(Build.LATEST, "release");
    await("a run", run -> run.by().equals("release") && run.ended() != null);
    drain();
    assertEveryOtherTickIsCountedOnce(failing);
    billing.put(BillingWorker.FAILING, Bytes.EMPTY);
    start(Build.CURRENT, "after");
    await(
        "the pending attempt",
        run -> run.scheduled().equals(failing) && run.outcome() == Run.Outcome.SUCCEEDED);
    drain();

    List<String> others =
        billing.entries("run.*").items().stream()
            .map(entry -> entry.value().utf8().split(" ", 2)[1])
            .filter(tick -> !tick.equals(failing.toString()))
            .toList();
    assertTrue(others.size() > 1, others::toString);
    assertEquals(others.size(), Set.copyOf(others).size(), others::toString);
  }

  /** An owner that took the retry for the last tick would count earlier ticks as skipped. */
  private void assertEveryOtherTickIsCountedOnce(Instant first) throws InterruptedException {
    List<Run> ticks = jobs.status(JOB).runs().stream().filter(run -> !run.isRerun()).toList();
    long counted = ticks.reversed().stream().skip(1).mapToLong(run -> 1 + run.skipped()).sum();
    assertEquals(first.plusSeconds(counted), ticks.getFirst().scheduled(), ticks::toString);
  }

  private int requestAttempt(Instant tick) throws Exception {
    Eventually.until(Client.TIMEOUT, "the backoff", () -> !jobs.status(JOB).pending().isEmpty());
    int attempt = jobs.status(JOB).pending().getFirst().attempt();
    jobs.retry(JOB, tick);
    return attempt;
  }

  private void start(Build build, String owner) throws Exception {
    var arguments = List.of(node.url().orElseThrow(), owner);
    workers.add(build.start(BillingWorker.class, arguments, directory.resolve(owner)));
  }

  private void drain() {
    workers.getLast().destroy();
    workers.getLast().onExit().join();
  }

  private void await(String what, Predicate<Run> wanted) throws Exception {
    Eventually.until(
        Client.TIMEOUT,
        what + "; see " + directory,
        () -> jobs.statuses().stream().flatMap(job -> job.runs().stream()).anyMatch(wanted));
  }
}
