package io.holdfast.schedule.internal.runner;

import io.holdfast.election.internal.partition.Outcomes;
import io.holdfast.kv.Bucket;
import io.holdfast.kv.internal.thread.Mailbox;
import io.holdfast.locks.Locks;
import io.holdfast.locks.LocksOptions;
import io.holdfast.schedule.internal.model.JobSpec;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The jobs that this process defines. A removed job stays until its run has ended, so that it
 * cannot overlap itself if it is added again. The public methods are thread-safe, and the rest is
 * confined to the mailbox.
 */
public final class JobRunners {
  private final Map<String, JobRunner> runners = new LinkedHashMap<>();
  private final RunSlots slots = new RunSlots();
  final Outcomes outcomes;
  private final LocksOptions options;
  private final Mailbox mailbox;
  private final JobRegistrar registrar;
  private Function<String, @Nullable JobTerm> terms = job -> null;
  private boolean draining;

  /**
   * Creates an empty set.
   *
   * @param open opens the jobs bucket
   */
  public JobRunners(Supplier<CompletionStage<Bucket>> open, LocksOptions options, Mailbox mailbox) {
    this.registrar = new JobRegistrar(open, runners, options, mailbox);
    this.options = options;
    this.outcomes = new Outcomes(options);
    this.mailbox = mailbox;
  }

  /** Sets where an added job finds the term in which this process may run it. */
  void takeTermsFrom(Function<String, @Nullable JobTerm> source) {
    mailbox.run(() -> terms = source);
  }

  public void limitRuns(int runs) {
    mailbox.run(() -> slots.limit(runs));
  }

  public void add(JobSpec job) {
    // The caller sees a registry's refusal. An earlier removal may still delete these meters.
    var _ = listener(job);
    Instant now = options.scheduler().clock().wallTime();
    mailbox.execute(() -> {
      JobRunner present = runners.get(job.name());
      if (present != null) {
        present.redefine(job, now);
      } else if (!draining) {
        var runner = new JobRunner(job, now, options, mailbox, slots, listener(job), outcomes);
        runners.put(job.name(), runner);
        JobTerm term = terms.apply(job.name());
        if (term != null) {
          runner.lead(term);
        }
      }
      registrar.changed(job.name());
    });
  }

  private JobListener listener(JobSpec job) {
    return options.meters().isEmpty() ? JobListener.NONE : JobMeters.of(options, job.name());
  }

  public void remove(String job) {
    mailbox.execute(() -> with(job, runner -> runner.remove(() -> removed(job))));
  }

  private void removed(String job) {
    runners.remove(job);
    registrar.changed(job);
  }

  /** Does whatever is overdue. */
  void check() {
    forEach(JobRunner::check);
    registrar.advance();
  }

  @Nullable JobRunner get(String job) {
    return runners.get(job);
  }

  /** Ignores unknown jobs, which a newer application version may define. */
  void with(String job, Consumer<JobRunner> action) {
    JobRunner runner = runners.get(job);
    if (runner != null) {
      action.accept(runner);
    }
  }

  void forEach(Consumer<JobRunner> action) {
    List.copyOf(runners.values()).forEach(action);
  }

  /**
   * Stops starting runs. The future completes when no run is active.
   *
   * @param locks provides the drain locks of active runs
   */
  public CompletableFuture<Void> drain(Locks locks) {
    mailbox.run(() -> {
      draining = true;
      registrar.stop();
    });
    return all(runner -> runner.drain(locks));
  }

  /** Returns a future that completes, during a drain, when no run needs the leadership. */
  public CompletableFuture<Void> detached() {
    return all(JobRunner::detached);
  }

  private CompletableFuture<Void> all(Function<JobRunner, CompletableFuture<Void>> step) {
    var done = new CompletableFuture<Void>();
    mailbox.run(() -> {
      var each =
          List.copyOf(runners.values()).stream().map(step).toArray(CompletableFuture<?>[]::new);
      var _ = CompletableFuture.allOf(each).thenRun(() -> done.complete(null));
    });
    return done;
  }

  /** Interrupts all active runs, and starts no more. */
  public void interrupt() {
    mailbox.run(() -> forEach(JobRunner::halt));
  }
}
