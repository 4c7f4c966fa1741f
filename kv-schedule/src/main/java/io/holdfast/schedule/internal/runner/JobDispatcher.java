package io.holdfast.schedule.internal.runner;

import io.holdfast.election.Leadership;
import io.holdfast.election.Revocation;
import io.holdfast.election.TermListener;
import io.holdfast.kv.Bucket;
import io.holdfast.kv.Entry;
import io.holdfast.kv.HoldfastException;
import io.holdfast.kv.Waiting;
import io.holdfast.kv.Watch;
import io.holdfast.kv.WatchListener;
import io.holdfast.kv.time.Mailbox;
import io.holdfast.kv.time.Scheduler;
import io.holdfast.locks.Locks;
import io.holdfast.locks.LocksOptions;
import io.holdfast.schedule.internal.model.JobState;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Runs all jobs while this process is the leader, and wakes a job when its control keys change.
 * Confined to the mailbox, except for {@link #add}, {@link #drain}, {@link #interrupt} and the
 * listener callbacks.
 */
public final class JobDispatcher implements TermListener {
  private final Map<String, JobRunner> runners = new LinkedHashMap<>();
  private final Supplier<CompletionStage<Bucket>> open;
  private final Scheduler scheduler;
  private final Mailbox mailbox;
  private final RetryBackoff failures;
  private @Nullable Leadership leading;
  private @Nullable Watch controlWatch;

  /**
   * Creates a dispatcher with no jobs.
   *
   * @param open opens the jobs bucket
   */
  public JobDispatcher(
      Supplier<CompletionStage<Bucket>> open, LocksOptions options, Mailbox mailbox) {
    this.open = open;
    this.scheduler = options.scheduler();
    this.mailbox = mailbox;
    this.failures = new RetryBackoff("open and watch the jobs bucket", options.random());
  }

  /** Adds a job. Must be called before joining the election. */
  public void add(String job, JobRunner runner) {
    mailbox.run(() -> runners.put(job, runner));
  }

  @Override
  public void onElected(Leadership term) {
    mailbox.run(
        () -> {
          leading = term;
          begin(term);
        });
  }

  /**
   * Stops the jobs without waiting. A runner never starts a run while its previous one is active.
   */
  @Override
  public void onRevoked(Leadership term, Revocation reason) {
    mailbox.run(
        () -> {
          leading = null;
          if (controlWatch != null) {
            controlWatch.close();
          }
          runners.values().forEach(JobRunner::revoke);
        });
  }

  private void begin(Leadership term) {
    if (leading != term) {
      return;
    }
    var unused =
        open.get()
            .whenComplete(
                (bucket, error) ->
                    mailbox.run(
                        () -> {
                          if (leading != term) {
                            return;
                          }
                          if (error != null) {
                            retry(Waiting.causeOf(error), () -> begin(term));
                          } else {
                            listen(term, bucket);
                            var begun = JobRunner.Term.of(term, bucket);
                            runners.values().forEach(runner -> runner.lead(begun));
                          }
                        }));
  }

  private void retry(Throwable why, Runnable attempt) {
    scheduler.schedule(failures.recordFailure(why), () -> mailbox.run(attempt));
  }

  private void listen(Leadership term, Bucket bucket) {
    if (leading != term) {
      return;
    }
    controlWatch =
        bucket.watch(
            JobState.controlWatch(),
            new WatchListener() {
              @Override
              public void onEntry(Entry call) {
                mailbox.run(() -> wake(JobState.jobOf(call.key())));
              }

              @Override
              public void onSynced(long revision) {
                mailbox.run(failures::reset);
              }

              @Override
              public void onClosed(HoldfastException why) {
                mailbox.run(() -> retry(why, () -> listen(term, bucket)));
              }
            });
  }

  /** Wakes a job's runner. Ignores unknown jobs, which a newer application version may define. */
  private void wake(String job) {
    var runner = runners.get(job);
    if (runner != null) {
      runner.wake();
    }
  }

  /**
   * Stops starting runs. The future completes when no run is active.
   *
   * @param locks provides the drain locks of active runs
   */
  public CompletableFuture<Void> drain(Locks locks) {
    return all(runner -> runner.drain(locks));
  }

  /** Returns a future that completes, during a drain, when no run needs the leadership. */
  public CompletableFuture<Void> detached() {
    return all(JobRunner::detached);
  }

  private CompletableFuture<Void> all(Function<JobRunner, CompletableFuture<Void>> step) {
    var done = new CompletableFuture<Void>();
    mailbox.run(
        () -> {
          var each = runners.values().stream().map(step).toArray(CompletableFuture<?>[]::new);
          var unused = CompletableFuture.allOf(each).thenRun(() -> done.complete(null));
        });
    return done;
  }

  /** Interrupts all active runs. */
  public void interrupt() {
    mailbox.run(() -> runners.values().forEach(JobRunner::interrupt));
  }
}
