package io.holdfast.cli.bench.load;

import io.holdfast.cli.bench.target.QueueClient;
import io.holdfast.kv.internal.text.DurationText;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Fills one queue behind a holder, releases the holder and waits until all are served. */
final class QueueRun {
  private static final long MIN_POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(20);
  private static final long MAX_POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

  /**
   * The outcome of one queue.
   *
   * @param served waiters that acquired and released
   * @param drainNanos time since the holder's release; 0 if the queue never filled
   */
  record Result(int served, long drainNanos, Optional<String> error) {}

  // A fresh name keeps the remains of an abandoned queue out of this one.
  private final String name = "queue-" + UUID.randomUUID().toString().substring(0, 8);
  private final AtomicInteger served = new AtomicInteger();
  private final AtomicReference<@Nullable String> error = new AtomicReference<>();
  private final long started = System.nanoTime();
  private final List<QueueClient> clients;
  private final int waiters;
  private final Duration timeout;
  private final Consumer<String> progress;
  private final CountDownLatch finished;
  private volatile boolean released;

  QueueRun(List<QueueClient> clients, int waiters, Duration timeout, Consumer<String> progress) {
    this.clients = clients;
    this.waiters = waiters;
    this.timeout = timeout;
    this.progress = progress;
    this.finished = new CountDownLatch(waiters);
  }

  /** Runs once. After an error the caller must close the clients, which may still hold or wait. */
  Result run() throws InterruptedException {
    long releasedAt = 0;
    try {
      AutoCloseable holder = clients.get(0).block(name, timeout);
      fill();
      releasedAt = System.nanoTime();
      released = true;
      holder.close();
      while (!finished.await(MAX_POLL_NANOS, TimeUnit.NANOSECONDS)) {
        progress.accept(served + " of " + waiters + " served");
        checkDeadline("serving");
      }
    } catch (InterruptedException e) {
      throw e;
    } catch (Exception e) {
      fail(e);
    }
    return new Result(
        served.get(),
        released ? System.nanoTime() - releasedAt : 0,
        Optional.ofNullable(error.get()));
  }

  private void fill() throws Exception {
    progress.accept("enqueuing " + waiters + " waiters");
    for (int i = 0; i < waiters; i++) {
      checkDeadline("enqueuing");
      var _ =
          clients
              .get(i % clients.size())
              .enqueue(name, timeout, this::granted)
              .whenComplete((ignored, failure) -> finish(failure));
    }
    int pending;
    do {
      checkDeadline("enqueuing");
      // Backs off, so that polling stays a small part of the cost at any queue length.
      long pause = (System.nanoTime() - started) / 2;
      TimeUnit.NANOSECONDS.sleep(Math.max(MIN_POLL_NANOS, Math.min(pause, MAX_POLL_NANOS)));
      pending = (int) finished.getCount();
    } while (pending > 0 && !clients.get(0).hasWaiters(name, pending));
  }

  private void granted() {
    if (!released) {
      error.compareAndSet(null, "a waiter acquired the lock before the holder released it");
    }
  }

  private void finish(@Nullable Throwable failure) {
    if (failure == null) {
      served.incrementAndGet();
    } else {
      fail(failure);
    }
    finished.countDown();
  }

  private void fail(Throwable failure) {
    error.compareAndSet(null, Objects.requireNonNullElse(failure.getMessage(), failure.toString()));
  }

  private void checkDeadline(String step) throws TimeoutException {
    if (System.nanoTime() - started > timeout.toNanos()) {
      throw new TimeoutException(
          "%s %s waiters timed out after %s; raise --queue-timeout or lower --waiters"
              .formatted(step, waiters, DurationText.of(timeout)));
    }
  }
}
