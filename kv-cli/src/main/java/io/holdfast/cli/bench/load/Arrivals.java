package io.holdfast.cli.bench.load;

import java.time.Duration;
import java.util.Deque;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.LongAdder;
import java.util.concurrent.locks.LockSupport;
import java.util.function.IntFunction;

/**
 * Generates lock calls and counts the successful ones: those granted within their timeout and then
 * released. Used by one thread; calls end on others.
 */
final class Arrivals {
  private static final long TICK_NANOS = Duration.ofMillis(1).toNanos();

  /**
   * The rates of one open loop, per second.
   *
   * @param offered the calls that arrived, which are fewer than asked for if the CPU is saturated
   */
  record Rates(double offered, double successful) {}

  private final TimedCalls calls;
  private final IntFunction<String> lockOfCaller;
  private final Duration timeout;
  private final Deque<Integer> idleCallers = new ConcurrentLinkedDeque<>();
  private final AtomicInteger unfinished = new AtomicInteger();
  private int callers;

  Arrivals(TimedCalls calls, IntFunction<String> lockOfCaller, Duration timeout) {
    this.calls = calls;
    this.lockOfCaller = lockOfCaller;
    this.timeout = timeout;
  }

  /** Keeps {@code concurrency} calls unfinished, and returns the successful calls per second. */
  double closedLoop(int concurrency, Duration ramp, Duration length) throws InterruptedException {
    var window = new Window(ramp, length);
    var free = new Semaphore(concurrency);
    while (free.tryAcquire(window.nanosLeft(), TimeUnit.NANOSECONDS) && window.nanosLeft() > 0) {
      var _ = call(window::count).whenComplete((done, error) -> free.release());
    }
    return window.rate();
  }

  /** Starts calls at a fixed rate, however many are unfinished. The ramp is not measured. */
  Rates openLoop(double perSecond, Duration ramp, Duration length) throws InterruptedException {
    var offered = new Window(ramp, length);
    var successful = new Window(ramp, length);
    long start = System.nanoTime();
    for (long started = 0; offered.nanosLeft() > 0; ) {
      if (Thread.interrupted()) {
        throw new InterruptedException();
      }
      if (started < (System.nanoTime() - start) * perSecond / 1e9) {
        started++;
        offered.count();
        var _ = call(successful::count);
      } else {
        LockSupport.parkNanos(TICK_NANOS);
      }
    }
    return new Rates(offered.rate(), successful.rate());
  }

  /** Returns how long a new caller, who retries, needs to succeed; empty after {@code limit}. */
  Optional<Duration> timeToSucceed(Duration limit) throws InterruptedException {
    long start = System.nanoTime();
    var succeeded = new AtomicBoolean();
    while (!succeeded.get()) {
      long left = limit.toNanos() - (System.nanoTime() - start);
      if (left <= 0) {
        return Optional.empty();
      }
      var ended = new Semaphore(0);
      var _ = call(() -> succeeded.set(true)).whenComplete((done, error) -> ended.release());
      if (ended.tryAcquire(left, TimeUnit.NANOSECONDS) && !succeeded.get()) {
        TimeUnit.MILLISECONDS.sleep(10);
      }
    }
    return Optional.of(Duration.ofNanos(System.nanoTime() - start));
  }

  /** Waits at most {@code limit} for the unfinished calls. */
  void drain(Duration limit) throws InterruptedException {
    long start = System.nanoTime();
    while (unfinished.get() > 0 && System.nanoTime() - start < limit.toNanos()) {
      TimeUnit.MILLISECONDS.sleep(10);
    }
  }

  /** Starts a call. If all callers are busy, it fails at once. */
  private CompletableFuture<?> call(Runnable succeeded) {
    Integer idle = idleCallers.pollFirst();
    if (idle == null && callers == calls.maxCallers()) {
      return CompletableFuture.completedFuture(null);
    }
    int caller = idle == null ? callers++ : idle;
    long deadline = System.nanoTime() + timeout.toNanos();
    var inTime = new AtomicBoolean();
    unfinished.incrementAndGet();
    return calls
        .start(
            caller,
            lockOfCaller.apply(caller),
            timeout,
            () -> inTime.set(System.nanoTime() - deadline <= 0))
        .handle((done, error) -> {
          if (error == null && inTime.get()) {
            succeeded.run();
          }
          idleCallers.addFirst(caller);
          return unfinished.decrementAndGet();
        });
  }

  /** Counts the events of a period that begins after a ramp. Thread-safe. */
  private static final class Window {
    private final LongAdder events = new LongAdder();
    private final long lengthNanos;
    private final long end;

    Window(Duration ramp, Duration length) {
      this.lengthNanos = length.toNanos();
      this.end = System.nanoTime() + ramp.toNanos() + lengthNanos;
    }

    long nanosLeft() {
      return end - System.nanoTime();
    }

    void count() {
      long left = nanosLeft();
      if (left > 0 && left <= lengthNanos) {
        events.increment();
      }
    }

    double rate() {
      return events.sum() * 1e9 / lengthNanos;
    }
  }
}
