package io.holdfast.election;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.election.RunPolicy.Then;
import io.holdfast.kv.Bytes;
import io.holdfast.kv.InvalidArgumentException;
import io.holdfast.kv.KeyValueStore;
import io.holdfast.kv.store.InMemoryStore;
import io.holdfast.kv.time.ThreadScheduler;
import io.holdfast.locks.LocksOptions;
import io.holdfast.simulation.support.LogText;
import io.holdfast.testkit.Eventually;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests {@code runWhileLeader} on real threads, without waiting for time to pass. */
@Timeout(value = 60, unit = TimeUnit.SECONDS)
class RunWhileLeaderTest {
  /** Long enough that no term is lost, however busy the machine is. */
  private static final Duration TTL = Duration.ofMinutes(1);

  private final ThreadScheduler threads = ThreadScheduler.create("leaders");
  private final KeyValueStore store = InMemoryStore.open();
  private final Elections elections = elections(TTL);
  private final Election election = elections.election("office");
  private final BlockingQueue<String> events = new LinkedBlockingQueue<>();

  private Elections elections(Duration ttl) {
    return Elections.on(store, LocksOptions.on(threads).bucket(Elections.BUCKET).leaseTtl(ttl));
  }

  @AfterEach
  void close() {
    elections.close();
    store.close();
    threads.close();
  }

  private Candidacy run(LeaderTask task, RunPolicy policy) {
    return election.runWhileLeader(Bytes.utf8("a:1"), task, policy);
  }

  /** Signals that it has started, and runs until it is interrupted. */
  private void untilInterrupted(Leadership term) {
    events.add("runs");
    try {
      new CountDownLatch(1).await();
    } catch (InterruptedException e) {
      events.add(term.isLeader() ? "interrupted while leading" : "interrupted");
    }
  }

  private void expect(String... next) throws InterruptedException {
    for (String event : next) {
      assertEquals(event, events.take());
    }
  }

  @Test
  void shouldRunTheTaskInEachTermAndInterruptItAtTheEnd() throws Exception {
    var candidacy = run(this::untilInterrupted, RunPolicy.DEFAULT);
    expect("runs");

    candidacy.resign();
    expect("interrupted", "runs");

    candidacy.pause();
    expect("interrupted");
    assertEquals(List.of(), List.copyOf(events));
  }

  @Test
  void shouldReleaseLeadershipOnlyAfterTheTaskReturns() throws Exception {
    var mayEnd = new CountDownLatch(1);
    var first =
        run(
            term -> {
              untilInterrupted(term);
              mayEnd.await();
              events.add("has ended");
            },
            RunPolicy.DEFAULT);
    expect("runs");
    var other = elections.election("office").campaignAsync(Bytes.utf8("b:1"));

    var resigned = first.resignAsync();
    expect("interrupted");
    assertEquals("a:1", election.leader().orElseThrow().value().utf8());
    assertFalse(resigned.isDone());

    mayEnd.countDown();
    expect("has ended");
    assertTrue(other.get().isLeader());
  }

  @Test
  void shouldRerunAFailedTaskInTheSameTermIfConfigured() throws Exception {
    var epochs = new LinkedBlockingQueue<String>();
    run(
        term -> {
          epochs.add(term.epoch().toString());
          throw new IllegalStateException("the task's own");
        },
        RunPolicy.DEFAULT.whenFailed(Then.RUN_AGAIN));

    assertEquals(epochs.take(), epochs.take());
  }

  @Test
  void shouldRerunAFailedTaskInANewTermByDefault() throws Exception {
    var epochs = new LinkedBlockingQueue<String>();
    run(
        term -> {
          epochs.add(term.epoch().toString());
          throw new AssertionError("the task's own");
        },
        RunPolicy.DEFAULT);

    assertNotEquals(epochs.take(), epochs.take());
  }

  @Test
  void shouldCloseTheCandidacyWhenTheTaskCompletes() throws Exception {
    var candidacy = run(term -> events.add("done"), RunPolicy.DEFAULT.whenReturned(Then.CLOSE));
    expect("done");

    candidacy.closeAsync().get();

    assertInstanceOf(CandidacyState.Closed.class, candidacy.state());
    assertTrue(election.leader().isEmpty());
  }

  @Test
  void shouldStartAComponentInEachTermAndStopItAtTheEnd() throws Exception {
    LeaderTask component =
        LeaderTask.component(term -> {
          events.add("started");
          return () -> events.add("stopped");
        });
    var candidacy = run(component, RunPolicy.DEFAULT);
    expect("started");

    candidacy.resign();
    expect("stopped", "started");
    candidacy.close();
    expect("stopped");
  }

  @Test
  void shouldRunTheTaskOnTheThreadsOfItsPolicy() throws Exception {
    run(
        term -> events.add(Thread.currentThread().getName()),
        RunPolicy.DEFAULT
            .whenReturned(Then.CLOSE)
            .threads(task -> new Thread(task, "a thread of the caller").start()));

    expect("a thread of the caller");
  }

  @Test
  void shouldRetryStartingTheTaskWhenNoThreadIsAvailable() throws Exception {
    var offers = new AtomicInteger();
    run(
        term -> events.add("runs"),
        RunPolicy.DEFAULT
            .whenReturned(Then.CLOSE)
            .threads(task -> {
              if (offers.incrementAndGet() == 1) {
                throw new OutOfMemoryError("unable to create native thread");
              }
              threads.execute(task);
            }));

    assertEquals("runs", events.poll(30, TimeUnit.SECONDS));
  }

  @Test
  void shouldCloseWithAnUnlimitedCloseTimeout() throws Exception {
    var patient =
        Elections.on(
            store,
            LocksOptions.on(threads)
                .bucket(Elections.BUCKET)
                .closeTimeout(ChronoUnit.FOREVER.getDuration()));
    var candidacy = patient.election("office").runWhileLeader(Bytes.EMPTY, this::untilInterrupted);
    expect("runs");

    candidacy.close();

    expect("interrupted");
    assertTrue(patient.drain(Duration.ZERO));
  }

  @Test
  void shouldRejectResignButAllowCloseFromInsideTheTask() throws Exception {
    var candidacies = new LinkedBlockingQueue<Candidacy>();
    candidacies.add(
        run(
            term -> {
              var own = candidacies.take();
              assertThrows(IllegalStateException.class, own::resign);
              own.close();
              events.add("closed");
            },
            RunPolicy.DEFAULT));

    expect("closed");
  }

  @Test
  void shouldInterruptTheTaskWhenTheTermIsLost() throws Exception {
    // It notices at the next renewal, so that must come soon.
    try (var brisk = elections(Duration.ofSeconds(1))) {
      brisk.election("office").runWhileLeader(Bytes.utf8("a:1"), this::untilInterrupted);
      expect("runs");

      store.deleteBucket(Elections.BUCKET);

      expect("interrupted");
    }
  }

  @Test
  void shouldLogATaskThatDoesNotStop() throws Exception {
    try (var log = new LogText()) {
      var mayEnd = new CountDownLatch(1);
      var candidacy =
          run(
              term -> {
                untilInterrupted(term);
                mayEnd.await();
              },
              RunPolicy.DEFAULT.grace(Duration.ZERO));
      expect("runs");

      var closed = candidacy.closeAsync();

      Eventually.until(TTL, "nothing was said", () -> log.lines("is still running") == 1);
      assertFalse(closed.isDone());
      mayEnd.countDown();
      closed.get();
    }
  }

  @Test
  void shouldRejectANegativeGracePeriod() {
    assertThrows(
        InvalidArgumentException.class, () -> RunPolicy.DEFAULT.grace(Duration.ofMillis(-1)));
  }
}
