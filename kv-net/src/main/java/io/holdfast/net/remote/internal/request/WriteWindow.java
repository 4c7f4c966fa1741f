package io.holdfast.net.remote.internal.request;

import io.holdfast.kv.OverloadedException;
import io.holdfast.kv.internal.FairLimiter;
import io.holdfast.kv.time.Clock;
import io.holdfast.net.remote.internal.connection.Transport;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;

/**
 * Limits the unanswered writes of one kind of caller, and queues the rest in order. Thread-safe.
 */
final class WriteWindow {
  /**
   * The bytes of ordinary writes on the connection, and so the most that a renewal waits behind.
   */
  private static final int WRITE_WINDOW_BYTES = 4 << 20;

  /** The minimum charge for a write, which limits their number to 1,024. */
  private static final int MIN_WRITE_BYTES = 4096;

  private final FairLimiter limiter = new FairLimiter(WRITE_WINDOW_BYTES);
  private final Transport transport;
  private final Clock clock;
  private final Duration timeout;

  /** How long the last answered write of any window on the connection took once it was sent. */
  private final AtomicLong writeNanos;

  WriteWindow(Transport transport, Clock clock, Duration timeout) {
    this(transport, clock, timeout, new AtomicLong());
  }

  private WriteWindow(Transport transport, Clock clock, Duration timeout, AtomicLong writeNanos) {
    this.transport = transport;
    this.clock = clock;
    this.timeout = timeout;
    this.writeNanos = writeNanos;
  }

  /** Returns a window with its own capacity, which shares the measured time of a write. */
  WriteWindow anotherOnSameConnection() {
    return new WriteWindow(transport, clock, timeout, writeNanos);
  }

  /**
   * Runs {@code start} once the write fits into the window.
   *
   * @param owner receives the write's permit, possibly twice, and must release it when the write
   *     ends
   */
  void enqueue(PendingCall write, long bytes, Consumer<FairLimiter.Permit> owner, Runnable start) {
    var permit =
        limiter.submit(
            this,
            Math.max(MIN_WRITE_BYTES, bytes),
            turn -> {
              // The write may end before submit returns.
              owner.accept(turn);
              start.run();
            });
    owner.accept(permit);
    if (write.outcome().isDone()) {
      // It may have been aborted in the queue, before the owner had its permit.
      permit.release();
    }
  }

  /** Records how long a write took. */
  void answered(PendingCall write) {
    writeNanos.set(clock.nanos() - write.sentNanos());
  }

  /** Returns whether a write has so little time left that sending it risks an unknown outcome. */
  boolean isTooLate(long queuedNanos) {
    long total = timeout.toNanos();
    long needed = Math.max(total / 4, Math.min(total / 2, 2 * writeNanos.get()));
    return clock.nanos() - queuedNanos > total - needed && transport.connected();
  }

  /** Fails a write that is too late. */
  void refuse(PendingCall write) {
    write.fail(
        new OverloadedException(
            write.describe()
                + ": not sent, because earlier writes to "
                + transport.url()
                + " are still unanswered; retry with fewer at a time"));
  }
}
