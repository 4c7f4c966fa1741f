package io.holdfast.schedule.internal.runner;

import io.holdfast.election.Candidacy;
import io.holdfast.election.Leadership;
import io.holdfast.election.Revocation;
import io.holdfast.election.TermListener;
import io.holdfast.kv.Bucket;
import io.holdfast.kv.Entry;
import io.holdfast.kv.HoldfastException;
import io.holdfast.kv.Waiting;
import io.holdfast.kv.Watch;
import io.holdfast.kv.WatchListener;
import io.holdfast.kv.internal.Supervisor;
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

  /** Whether the runners have yet to receive the term, and by when they should have. */
  private boolean opening;

  private long openedByNanos;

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
    mailbox.run(() -> lead(term));
  }

  private void lead(Leadership term) {
    if (leading != term) {
      stop();
      openedByNanos = scheduler.clock().nanos();
      opening = true;
      leading = term;
      begin(term);
    }
  }

  /**
   * Stops the jobs without waiting. A runner never starts a run while its previous one is active.
   */
  @Override
  public void onRevoked(Leadership term, Revocation reason) {
    mailbox.run(
        () -> {
          if (leading == term) {
            stop();
          }
        });
  }

  private void stop() {
    if (leading != null) {
      runners.values().forEach(JobRunner::revoke);
      if (controlWatch != null) {
        controlWatch.close();
      }
      leading = null;
    }
  }

  /** Returns what keeps the jobs in step with {@code candidacy} when an error swallows an event. */
  public Supervisor.Client supervised(Candidacy candidacy) {
    return new Supervisor.Client() {
      @Override
      public void recover(Error cause) {
        runners.values().forEach(JobRunner::recover);
        if (leading != null) {
          begin(leading);
        }
      }

      @Override
      public void check() {
        Leadership term = candidacy.term().orElse(null);
        if (term == null) {
          stop();
        } else if (term != leading) {
          lead(term);
        } else if (opening && scheduler.clock().nanos() - openedByNanos > 0) {
          begin(term);
        }
        runners.values().forEach(JobRunner::check);
      }
    };
  }

  private void begin(Leadership term) {
    if (leading != term) {
      return;
    }
    opening = true;
    var unused =
        open.get().whenComplete((bucket, error) -> mailbox.run(() -> opened(term, bucket, error)));
    openedByNanos = scheduler.clock().nanos() + Supervisor.REPLY_TIMEOUT.toNanos();
  }

  private void opened(Leadership term, Bucket bucket, @Nullable Throwable error) {
    if (leading != term || !opening) {
      return;
    }
    if (error != null) {
      retry(Waiting.causeOf(error), () -> begin(term));
    } else {
      listen(term, bucket);
      var begun = JobRunner.Term.of(term, bucket);
      runners.values().forEach(runner -> runner.lead(begun));
      opening = false;
    }
  }

  private void retry(Throwable why, Runnable attempt) {
    scheduler.schedule(failures.recordFailure(why), () -> mailbox.run(attempt));
  }

  private void listen(Leadership term, Bucket bucket) {
    if (leading != term) {
      return;
    }
    if (controlWatch != null) {
      controlWatch.close();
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
