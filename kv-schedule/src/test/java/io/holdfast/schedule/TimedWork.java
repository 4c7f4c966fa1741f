package io.holdfast.schedule;

import io.holdfast.kv.time.Scheduler;
import io.holdfast.schedule.internal.model.RunningWork;
import java.time.Duration;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/** Work that takes virtual time and keeps no thread. It gives up when it is interrupted. */
final class TimedWork implements RunningWork {
  private final CompletableFuture<Void> ended = new CompletableFuture<>();

  private TimedWork() {}

  /**
   * Work that takes {@code time}.
   *
   * @param done is told of each run that went to its end
   */
  static RunningWork start(Scheduler scheduler, Duration time, Run run, Consumer<Run> done) {
    var work = new TimedWork();
    scheduler.schedule(
        time,
        () -> {
          if (!work.ended.isDone()) {
            done.accept(run);
            work.ended.complete(null);
          }
        });
    return work;
  }

  /** Work that throws after {@code time}. */
  static RunningWork failing(Scheduler scheduler, Duration time) {
    var work = new TimedWork();
    scheduler.schedule(
        time, () -> work.ended.completeExceptionally(new IllegalStateException("planted")));
    return work;
  }

  @Override
  public CompletableFuture<Void> ended() {
    return ended;
  }

  @Override
  public void interrupt() {
    ended.completeExceptionally(new CancellationException("interrupted"));
  }
}
