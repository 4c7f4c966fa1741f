package io.holdfast.cli.agent;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.kv.time.Scheduler;
import io.holdfast.locks.LocksOptions;
import io.holdfast.locks.ReleaseOutcome;
import io.holdfast.net.server.internal.http.HttpEndpoint;
import io.holdfast.simulation.support.ForwardingScheduler;
import io.holdfast.testkit.Eventually;
import java.net.InetAddress;
import java.net.URI;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** An error in the agent frees no lock before the deadline that its caller was given. */
@Tag("extended")
@Timeout(60)
class AgentErrorTest {
  private static final Duration LONG = Duration.ofSeconds(30);

  private final AtomicBoolean failing = new AtomicBoolean();

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void shouldKeepALockUntilItsDeadline(boolean agentStops) throws Exception {
    try (var running = new RunningAgent()) {
      restartFailing(running, Duration.ofSeconds(5));
      running.locks.mutex("busy").acquire(LONG);
      long startNanos = System.nanoTime();
      var grant = running.call("POST /v1/acquire/locks/a?id=holder").ok();
      var taken = running.locks.mutex("a").acquireAsync(LONG).thenApply(any -> System.nanoTime());

      failing.set(true);
      running.call("POST /v1/acquire/locks/busy?wait=300ms");
      Eventually.until(
          LONG, "the loss", () -> running.call("POST /v1/renew/holder").status() == 410);
      if (agentStops) {
        running.agent.close();
      }

      long promised = ((Number) grant.get("deadline_ms")).longValue();
      long kept = TimeUnit.NANOSECONDS.toMillis(taken.get() - startNanos);
      assertTrue(kept >= promised, "kept for " + kept + " of " + promised + " ms");
    }
  }

  @Test
  void shouldRemoveTheTicketOfAWaiterThatSharesALeaseWithAHolder() throws Exception {
    try (var running = new RunningAgent()) {
      restartFailing(running, LONG.multipliedBy(4));
      var busy = running.locks.mutex("busy");
      var held = busy.acquire(LONG);
      running.locks.mutex("other").acquire(LONG);
      running.call("POST /v1/acquire/locks/a?id=holder").ok();
      var waiter = running.start("POST /v1/acquire/locks/busy?wait=50s");
      Eventually.until(
          LONG, "the ticket", () -> running.locks.status("busy").waiters().size() == 1);

      failing.set(true);
      running.call("POST /v1/acquire/locks/other?wait=300ms");
      assertNotEquals(200, waiter.get().status());
      held.close();

      assertTrue(busy.tryAcquire(LONG).isPresent());
      assertTrue(running.locks.mutex("a").tryAcquire().isEmpty());
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void shouldFreeOnlyTheLockThatItsCallerReleases(boolean withReceipt) throws Exception {
    try (var running = new RunningAgent()) {
      restartFailing(running, LONG.multipliedBy(4));
      running.locks.mutex("busy").acquire(LONG);
      var grant = running.call("POST /v1/acquire/locks/a?id=holder").ok();
      running.call("POST /v1/acquire/locks/b?id=neighbour").ok();
      failing.set(true);
      running.call("POST /v1/acquire/locks/busy?wait=300ms");
      Eventually.until(
          LONG,
          "the loss",
          () -> running.call("POST /v1/renew/holder").fields().toString().contains("on purpose"));

      String query = withReceipt ? "?receipt=" + grant.get("receipt") : "";
      assertEquals(false, running.call("POST /v1/release/holder" + query).ok().get("released"));

      var next = running.locks.mutex("a").acquire(LONG);
      running.call("POST /v1/release/holder" + query).ok();
      assertTrue(running.locks.mutex("b").tryAcquire(Duration.ofMillis(500)).isEmpty());
      assertEquals(ReleaseOutcome.RELEASED, next.release());
    }
  }

  private void restartFailing(RunningAgent running, Duration ttl) throws Exception {
    running.agent.close();
    running.agent =
        new Agent(
            running.store,
            LocksOptions.on(new FailingOnce(running.scheduler)).leaseTtl(ttl),
            any -> true);
    running.url =
        URI.create(
            running.agent.listen(HttpEndpoint.listenAddress(InetAddress.getLoopbackAddress(), 0)));
  }

  private final class FailingOnce extends ForwardingScheduler {
    private final Scheduler real;

    FailingOnce(Scheduler real) {
      super(real);
      this.real = real;
    }

    @Override
    public Cancellation repeat(Duration period, Runnable task) {
      return real.repeat(period, task);
    }

    /** Fails the timer of the waiting call, and no renewal's, which a client would repeat. */
    @Override
    public Cancellation schedule(Duration delay, Runnable task) {
      if (delay.compareTo(Duration.ofSeconds(1)) < 0 && failing.getAndSet(false)) {
        throw new InternalError("thrown on purpose");
      }
      return real.schedule(delay, task);
    }
  }
}
