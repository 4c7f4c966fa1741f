package io.holdfast.schedule.internal.runner;

import io.holdfast.kv.Bucket;
import io.holdfast.kv.Entry;
import io.holdfast.kv.internal.ReopeningWatch;
import io.holdfast.kv.internal.Supervisor;
import io.holdfast.locks.LocksOptions;
import io.holdfast.schedule.internal.model.JobState;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** Opens the jobs bucket, and wakes a job when its control keys change. Confined to the mailbox. */
final class ControlWatch implements ReopeningWatch.Listener {
  private final JobRunners runners;
  private final ReopeningWatch watch;
  private Consumer<Bucket> onOpened = bucket -> {};

  ControlWatch(
      Supplier<CompletionStage<Bucket>> open,
      JobRunners runners,
      LocksOptions options,
      Supervisor supervisor) {
    this.runners = runners;
    var retry = JobRunner.retry("open and watch the jobs bucket", options);
    this.watch = new ReopeningWatch(supervisor, open, JobState.controlWatch(), retry, this);
  }

  /** Starts watching. {@code listener} receives the bucket each time it has been opened. */
  void start(Consumer<Bucket> listener) {
    onOpened = listener;
    watch.start();
  }

  void stop() {
    watch.stop();
  }

  @Override
  public void onStart(Bucket bucket) {
    onOpened.accept(bucket);
  }

  @Override
  public void onEntry(Entry control) {
    runners.with(JobState.jobOf(control.key()), JobRunner::wake);
  }
}
