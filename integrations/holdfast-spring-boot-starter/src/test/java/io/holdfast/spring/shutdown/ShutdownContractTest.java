package io.holdfast.spring.shutdown;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.kv.KeyValueStore;
import io.holdfast.kv.internal.text.DurationText;
import io.holdfast.locks.LocksOptions;
import io.holdfast.net.remote.RemoteOptions;
import io.holdfast.net.remote.RemoteStore;
import io.holdfast.node.HoldfastNode;
import io.holdfast.simulation.support.LogText;
import io.holdfast.testkit.Eventually;
import java.time.Duration;
import java.util.ArrayList;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.FutureTask;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestFactory;

/** Crosses each kind of guarded work with each way to end its client. */
@Tag("extended")
@Tag("G48")
@SuppressWarnings("try") // A rival only has to be open.
class ShutdownContractTest {
  private static final Duration BOUND = Duration.ofSeconds(40);

  /** Longer than {@link #BOUND}, so that expiry cannot hide a missing hand-over. */
  private static final Duration LONG_TTL = Duration.ofMinutes(2);

  private static final Duration SHORT_TTL = Duration.ofSeconds(4);
  private static final Duration SHORT_WAIT = Duration.ofMillis(200);

  /** Scenarios mostly wait, so many run at once. */
  private static final int CONCURRENCY = 40;

  private enum Ending {
    CLOSE,
    INTERRUPTED_CLOSE,
    CLOSE_ASYNC,
    DRAIN,
    DRAIN_AND_CLOSE
  }

  /** When the work stops: while the client waits, after it has ended, or after its lease. */
  private enum Stop {
    AT_ONCE,
    LATE,
    NEVER
  }

  @TestFactory
  Stream<DynamicTest> shouldStartNoRivalBeforeTheWorkOrItsLeaseHasEnded() throws Exception {
    var node = HoldfastNode.builder().memory().listen(0).start();
    var log = new LogText();
    var pool = Executors.newFixedThreadPool(CONCURRENCY);
    var tests = new ArrayList<DynamicTest>();
    for (Stop stop : Stop.values()) {
      for (Ending ending : Ending.values()) {
        for (Work work : Work.values()) {
          if (ending != Ending.CLOSE_ASYNC || work.usesLockClient()) {
            var scenario = new Scenario(work, ending, stop, tests.size());
            var result =
                pool.submit(() -> {
                  scenario.run(node, log);
                  return scenario;
                });
            tests.add(DynamicTest.dynamicTest(scenario.name(), result::get));
          }
        }
      }
    }
    pool.shutdown();
    return tests.stream().onClose(log::close).onClose(node::close);
  }

  private record Scenario(Work work, Ending ending, Stop stop, int number) {
    String name() {
      return ending + "-" + work + "-" + stop;
    }

    private boolean needsExpiry() {
      boolean drained =
          stop == Stop.AT_ONCE && (ending == Ending.DRAIN || ending == Ending.DRAIN_AND_CLOSE);
      return stop == Stop.NEVER || (work.isCancelled() && !drained);
    }

    /** A short timeout is unique, because it identifies the warning of a leader or partition. */
    private Duration timeout() {
      return stop == Stop.AT_ONCE ? LONG_TTL : SHORT_WAIT.plusMillis(number);
    }

    private LocksOptions options(LocksOptions defaults) {
      var options = defaults.bucket(name()).leaseTtl(needsExpiry() ? SHORT_TTL : LONG_TTL);
      // A job is reported a second after its interrupt, which the default timeout allows for.
      return work.isJob() && stop == Stop.NEVER ? options : options.closeTimeout(timeout());
    }

    void run(HoldfastNode node, LogText log) throws Exception {
      var started = new CompletableFuture<Void>();
      var stopped = new CompletableFuture<Void>();
      var overlapped = new CompletableFuture<Boolean>();
      var rivalNanos = overlapped.thenApply(_ -> System.nanoTime());
      Runnable body =
          () -> {
            started.complete(null);
            stopped.join();
          };
      try (var store = RemoteStore.connect(RemoteOptions.to(node.url().orElseThrow()).build())) {
        long beforeLeaseNanos = System.nanoTime();
        try (var client = work.start(store, this::options, name(), body)) {
          Eventually.within(BOUND, started);
          try (var rival =
              work.start(
                  node.store(),
                  options -> options.bucket(name()),
                  name(),
                  () -> overlapped.complete(!stopped.isDone()))) {
            shutDown(client, store, stopped, overlapped);
            if (Eventually.within(BOUND, overlapped)) {
              assertTrue(
                  needsExpiry() && rivalNanos.join() - beforeLeaseNanos >= SHORT_TTL.toNanos(),
                  name() + ": the rival started under the work's lease");
            }
            checkLog(log);
          } finally {
            stopped.complete(null);
          }
        }
      }
    }

    private void shutDown(
        Work.Client client,
        KeyValueStore store,
        CompletableFuture<Void> stopped,
        CompletableFuture<Boolean> overlapped)
        throws Exception {
      var ended = new FutureTask<>(() -> end(client, store));
      var closer = new Thread(ended, name());
      closer.start();
      if (stop != Stop.AT_ONCE) {
        ended.get(BOUND.toSeconds(), SECONDS);
      }
      if (stop != Stop.NEVER) {
        // Gives a wrong hand-over the time to show.
        overlapped.copy().completeOnTimeout(false, SHORT_WAIT.toMillis(), MILLISECONDS).join();
        stopped.complete(null);
      }
      assertEquals(ending == Ending.INTERRUPTED_CLOSE, ended.get(BOUND.toSeconds(), SECONDS));
    }

    /** Returns the thread's interrupt status. */
    private boolean end(Work.Client client, KeyValueStore store) throws Exception {
      switch (ending) {
        case CLOSE -> client.close();
        case INTERRUPTED_CLOSE -> {
          Thread.currentThread().interrupt();
          client.close();
        }
        case CLOSE_ASYNC -> client.locks().closeAsync().get();
        case DRAIN -> client.drain().within(timeout());
        case DRAIN_AND_CLOSE -> {
          client.drain().within(timeout());
          client.close();
        }
      }
      // A late hand-over still needs the store.
      if (stop != Stop.LATE && ending != Ending.CLOSE_ASYNC) {
        store.close();
      }
      return Thread.interrupted();
    }

    private void checkLog(LogText log) {
      long ofLockClient = log.lines("under the locks [" + name() + "]");
      if (work.isSupervised()) {
        assertEquals(0, ofLockClient, name());
        String report =
            work.isJob()
                ? "'" + name() + "' is still running"
                : "timeout of " + DurationText.display(timeout());
        assertTrue(stop != Stop.NEVER || log.lines(report) > 0, name());
      } else if (stop == Stop.NEVER) {
        assertEquals(1, ofLockClient, name());
      } else if (stop == Stop.AT_ONCE && !needsExpiry() && ending != Ending.CLOSE_ASYNC) {
        assertEquals(0, ofLockClient, name());
      }
    }
  }
}
