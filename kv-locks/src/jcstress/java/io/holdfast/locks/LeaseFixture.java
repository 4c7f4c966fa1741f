package io.holdfast.locks;

import io.holdfast.kv.KeyValueStore;
import io.holdfast.kv.LeaseGoneException;
import io.holdfast.kv.Waiting;
import io.holdfast.kv.store.InMemoryStore;
import io.holdfast.kv.time.Clock;
import io.holdfast.kv.time.Scheduler;
import java.time.Duration;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;

/** A store whose tasks run inline, and whose timers run on the thread that advances the clock. */
final class LeaseFixture implements Scheduler {
  static final Duration TTL = Duration.ofMillis(200);

  private record Timer(long due, Runnable task) {}

  private final TestClock clock = new TestClock();
  private final List<Timer> timers = new CopyOnWriteArrayList<>();
  private final KeyValueStore store = InMemoryStore.open(this);

  Leases client(long seed) {
    return Leases.on(store, LocksOptions.on(this).random(new SplittableRandom(seed)));
  }

  /** Returns the number of live keys in the bucket. */
  int keys() {
    return store
        .bucketAsync(Leases.BUCKET)
        .thenCompose(bucket -> bucket.keysAsync(">"))
        .toCompletableFuture()
        .join()
        .items()
        .size();
  }

  static String outcome(CompletableFuture<?> call) {
    return call.handle((value, error) ->
            error == null
                ? "done"
                : Waiting.causeOf(error) instanceof LeaseGoneException ? "gone" : error.toString())
        .getNow("pending");
  }

  void advance(Duration step) {
    clock.moveTo(clock.nanos() + step.toNanos());
    for (Timer timer : List.copyOf(timers)) {
      if (timer.due <= clock.nanos() && timers.remove(timer)) {
        timer.task.run();
      }
    }
  }

  @Override
  public Clock clock() {
    return clock;
  }

  @Override
  public void execute(Runnable task) {
    task.run();
  }

  @Override
  public Cancellation schedule(Duration delay, Runnable task) {
    var timer = new Timer(clock.nanos() + delay.toNanos(), task);
    timers.add(timer);
    return () -> timers.remove(timer);
  }
}
