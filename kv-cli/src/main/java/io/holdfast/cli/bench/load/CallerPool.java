package io.holdfast.cli.bench.load;

import io.holdfast.kv.UnavailableException;
import io.holdfast.kv.internal.thread.DaemonThreads;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CancellationException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;

/** A pool with one thread per caller, reused across rounds. Not thread-safe. */
final class CallerPool implements AutoCloseable {
  /** Longer than any client's timeout, so that operations in flight can finish. */
  private static final Duration GRACE = Duration.ofSeconds(45);

  private final ExecutorService threads;

  CallerPool(int count) {
    threads = Executors.newFixedThreadPool(count, DaemonThreads.named("bench-caller"));
  }

  /**
   * Runs the tasks concurrently and returns their results. Each should take about {@code length}.
   */
  <T> List<T> run(List<Callable<T>> tasks, Duration length) throws InterruptedException {
    List<T> results = new ArrayList<>();
    for (Future<T> done :
        threads.invokeAll(tasks, length.plus(GRACE).toMillis(), TimeUnit.MILLISECONDS)) {
      try {
        results.add(done.get());
      } catch (CancellationException e) {
        throw new UnavailableException(
            "a request was still pending "
                + GRACE.toSeconds()
                + " s after the round ended; check the server",
            e);
      } catch (ExecutionException e) {
        throw new IllegalStateException("a caller failed: " + e.getCause(), e.getCause());
      }
    }
    return results;
  }

  @Override
  public void close() {
    threads.shutdownNow();
  }
}
