package io.holdfast.net.remote.internal.request;

import io.holdfast.kv.internal.thread.Mailbox;
import io.holdfast.kv.time.Clock;
import io.holdfast.kv.time.Scheduler;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;

/**
 * Delays new calls, in their order, while the servers need their processor time for renewals or for
 * an election. The limit on calls in flight bounds their number. Thread-safe.
 */
final class HeldCalls {
  private record Held(Runnable start, long untilNanos) {}

  private final BooleanSupplier mustWait;
  private final Clock clock;
  private final Mailbox mailbox;
  private final DeadlineTimer timer;
  private final Queue<Held> queue = new ArrayDeque<>();

  /** The calls that are queued or on their way to the queue, which no other may overtake. */
  private final AtomicInteger count = new AtomicInteger();

  /** Call {@link #release} whenever {@code mustWait} may have become false. */
  HeldCalls(BooleanSupplier mustWait, Scheduler scheduler, Executor threads) {
    this.mustWait = mustWait;
    this.clock = scheduler.clock();
    this.mailbox = new Mailbox(threads);
    this.timer = new DeadlineTimer(scheduler, this::release);
  }

  /** Returns whether a new call may be sent without {@link #hold}. */
  boolean isOpen() {
    return count.get() == 0 && !mustWait.getAsBoolean();
  }

  /** Runs {@code start} once calls need not wait, and at the latest at {@code untilNanos}. */
  void hold(Runnable start, long untilNanos) {
    count.incrementAndGet();
    mailbox.run(() -> {
      queue.add(new Held(start, untilNanos));
      drain();
    });
  }

  void release() {
    if (count.get() > 0) {
      mailbox.execute(this::drain);
    }
  }

  private void drain() {
    for (Held next = queue.peek(); next != null; next = queue.peek()) {
      if (mustWait.getAsBoolean() && clock.nanos() - next.untilNanos() < 0) {
        timer.fireBy(next.untilNanos());
        return;
      }
      queue.remove();
      try {
        next.start().run();
      } finally {
        count.decrementAndGet();
      }
    }
  }
}
