package io.holdfast.cli.bench.load;

import io.holdfast.cli.bench.target.BenchClient;
import io.holdfast.cli.bench.target.BenchLock;
import io.holdfast.cli.bench.target.QueueClient;
import io.holdfast.kv.internal.thread.DaemonThreads;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeoutException;

/** Starts calls that acquire a lock within a timeout and release it. Thread-safe. */
interface TimedCalls extends AutoCloseable {
  /**
   * Starts a call without blocking.
   *
   * @param caller a number that no other unfinished call has; it always comes with the same lock
   * @param granted run while the lock is held
   * @return a future that fails unless the lock was acquired and released
   */
  CompletableFuture<?> start(int caller, String lock, Duration timeout, Runnable granted);

  /** Returns how many calls may be unfinished. */
  int maxCallers();

  /** Stops the calls' threads. The clients stay open. */
  @Override
  default void close() {}

  /** Calls through an asynchronous API, which gets every call and must protect itself. */
  record Asynchronous(List<QueueClient> clients) implements TimedCalls {
    @Override
    public CompletableFuture<?> start(int caller, String lock, Duration timeout, Runnable granted) {
      return clients.get(caller % clients.size()).enqueue(lock, timeout, granted);
    }

    @Override
    public int maxCallers() {
      return 1_000_000;
    }
  }

  /** Calls through a blocking API, with a thread for each unfinished call. */
  final class Blocking implements TimedCalls {
    private final List<BenchClient> clients;
    private final Map<Integer, BenchLock> locks = new ConcurrentHashMap<>();
    private final ExecutorService threads =
        Executors.newCachedThreadPool(DaemonThreads.named("bench-caller"));

    Blocking(List<BenchClient> clients) {
      this.clients = clients;
    }

    @Override
    public CompletableFuture<?> start(int caller, String lock, Duration timeout, Runnable granted) {
      return CompletableFuture.runAsync(
          () -> {
            try {
              call(caller, lock, timeout, granted);
            } catch (Exception e) {
              throw new CompletionException(e);
            }
          },
          threads);
    }

    private void call(int caller, String name, Duration timeout, Runnable granted)
        throws Exception {
      BenchLock lock = locks.get(caller);
      if (lock == null) {
        lock = clients.get(caller % clients.size()).lock(name);
        locks.put(caller, lock);
      }
      if (!lock.tryAcquire(timeout)) {
        throw new TimeoutException("lock '" + name + "' was not acquired in time");
      }
      granted.run();
      lock.release();
    }

    @Override
    public int maxCallers() {
      return 1_024;
    }

    @Override
    public void close() {
      threads.shutdownNow();
    }
  }
}
