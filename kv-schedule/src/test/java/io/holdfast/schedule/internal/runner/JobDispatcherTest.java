package io.holdfast.schedule.internal.runner;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.election.Elections;
import io.holdfast.kv.Bytes;
import io.holdfast.kv.UnavailableException;
import io.holdfast.kv.internal.Supervisor;
import io.holdfast.kv.store.InMemoryStore;
import io.holdfast.locks.LocksOptions;
import io.holdfast.schedule.Jobs;
import io.holdfast.simulation.support.LogText;
import io.holdfast.testkit.simulation.VirtualScheduler;
import java.time.Duration;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class JobDispatcherTest {
  @Test
  void shouldRateLimitLoggingOfFailuresToOpenTheBucket() {
    var time = new VirtualScheduler(5);
    var options = LocksOptions.on(time).bucket(Jobs.BUCKET).random(new SplittableRandom(5));
    var supervisor = new Supervisor("the jobs", time);
    var duties =
        new JobDispatcher(
            () -> CompletableFuture.failedStage(new UnavailableException("planted")),
            new JobRunners(CompletableFuture::new, options, supervisor.mailbox()),
            options,
            supervisor);
    Elections.on(InMemoryStore.open(time), options)
        .election("jobs")
        .startCandidacy(Bytes.EMPTY, duties);

    try (var log = new LogText()) {
      time.advance(Duration.ofMinutes(2));

      assertEquals(1, log.lines("Could not open and watch the jobs bucket (attempt 1)"));
      assertTrue(log.lines("Could not") < 8, log.all());
    }
  }
}
