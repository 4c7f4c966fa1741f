package io.holdfast.net.remote.internal.connection;

import io.holdfast.kv.time.Scheduler;
import io.holdfast.net.remote.RemoteOptions;
import java.time.Duration;
import java.util.concurrent.Executor;
import java.util.random.RandomGenerator;

/**
 * What the parts of one {@link LinkPool} share.
 *
 * @param mailbox runs all changes of the pool's state
 * @param review makes the pool act on its state; runs in the mailbox
 */
record PoolContext<C extends ServerConnection>(
    RemoteOptions options,
    ServerConnection.Factory<C> factory,
    Scheduler scheduler,
    Executor mailbox,
    Runnable review,
    RandomGenerator random) {
  long now() {
    return scheduler.clock().nanos();
  }

  Duration since(long nanos) {
    return Duration.ofNanos(now() - nanos);
  }

  boolean hasPassed(Duration time, long sinceNanos) {
    return now() - sinceNanos >= time.toNanos();
  }

  /** Applies an event from any thread, and lets the pool act on it. */
  void onEvent(Runnable change) {
    mailbox.execute(() -> {
      change.run();
      review.run();
    });
  }

  /** Like {@link #onEvent}, after a delay. */
  void after(Duration delay, Runnable change) {
    scheduler.schedule(delay, () -> onEvent(change));
  }

  /** Returns the time limit for a lookup, and for an attempt to connect. */
  Duration attemptTimeout() {
    return options.connectTimeout().plus(options.requestTimeout());
  }
}
