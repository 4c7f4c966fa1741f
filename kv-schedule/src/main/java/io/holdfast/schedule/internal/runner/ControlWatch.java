package io.holdfast.schedule.internal.runner;

import io.holdfast.kv.Bucket;
import io.holdfast.kv.Entry;
import io.holdfast.kv.HoldfastException;
import io.holdfast.kv.Waiting;
import io.holdfast.kv.Watch;
import io.holdfast.kv.WatchListener;
import io.holdfast.kv.internal.Supervisor;
import io.holdfast.kv.time.Mailbox;
import io.holdfast.kv.time.Scheduler;
import io.holdfast.locks.LocksOptions;
import io.holdfast.schedule.internal.model.JobState;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Opens the jobs bucket, and wakes a job when its control keys change. Confined to the mailbox. */
final class ControlWatch {
  private final Supplier<CompletionStage<Bucket>> open;
  private final JobRunners runners;
  private final Scheduler scheduler;
  private final Mailbox mailbox;
  private final RetryBackoff failures;
  private @Nullable Consumer<Bucket> onOpened;
  private @Nullable Watch watch;

  /** Identifies the current attempt, so that the events of earlier ones are ignored. */
  private long attempts;

  /** Whether the bucket has yet to be opened, and by when it should be. */
  private boolean opening;

  private long openedByNanos;

  ControlWatch(
      Supplier<CompletionStage<Bucket>> open,
      JobRunners runners,
      LocksOptions options,
      Mailbox mailbox) {
    this.open = open;
    this.runners = runners;
    this.scheduler = options.scheduler();
    this.mailbox = mailbox;
    this.failures = new RetryBackoff("open and watch the jobs bucket", options.random());
  }

  /** Starts watching. {@code listener} receives the bucket each time it has been opened. */
  void start(Consumer<Bucket> listener) {
    onOpened = listener;
    restart();
  }

  void stop() {
    onOpened = null;
    restart();
  }

  /** Opens the bucket again, unless the watch is stopped. */
  void restart() {
    long attempt = ++attempts;
    opening = onOpened != null;
    openedByNanos = scheduler.clock().nanos();
    if (watch != null) {
      watch.close();
      watch = null;
    }
    if (opening) {
      var unused =
          open.get()
              .whenComplete((bucket, error) -> in(attempt, () -> opened(attempt, bucket, error)));
      openedByNanos = scheduler.clock().nanos() + Supervisor.REPLY_TIMEOUT.toNanos();
    }
  }

  /** Restarts if an error has swallowed a reply or a timer. */
  void check() {
    if (opening && scheduler.clock().nanos() - openedByNanos > 0) {
      restart();
    }
  }

  private void in(long attempt, Runnable step) {
    mailbox.run(
        () -> {
          if (attempt == attempts) {
            step.run();
          }
        });
  }

  private void opened(long attempt, Bucket bucket, @Nullable Throwable error) {
    if (error != null) {
      retry(attempt, Waiting.causeOf(error));
    } else if (onOpened != null) {
      watch = bucket.watch(JobState.controlWatch(), listener(attempt));
      onOpened.accept(bucket);
      opening = false;
    }
  }

  private void retry(long attempt, Throwable why) {
    scheduler.schedule(failures.recordFailure(why), () -> in(attempt, this::restart));
  }

  private WatchListener listener(long attempt) {
    return new WatchListener() {
      @Override
      public void onEntry(Entry call) {
        mailbox.run(() -> runners.with(JobState.jobOf(call.key()), JobRunner::wake));
      }

      @Override
      public void onSynced(long revision) {
        mailbox.run(failures::reset);
      }

      @Override
      public void onClosed(HoldfastException why) {
        in(attempt, () -> retry(attempt, why));
      }
    };
  }
}
