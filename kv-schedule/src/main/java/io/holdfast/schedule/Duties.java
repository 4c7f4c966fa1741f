package io.holdfast.schedule;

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
import io.holdfast.locks.LocksOptions;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Runs all jobs while this process is the leader, and wakes a job when its control keys change.
 * Confined to the mailbox, except for {@link #add}, {@link #drain}, {@link #interrupt} and the
 * listener callbacks.
 */
final class Duties implements TermListener {
  private final Map<String, Duty> duties = new LinkedHashMap<>();
  private final Supplier<CompletionStage<Bucket>> open;
  private final Scheduler scheduler;
  private final Mailbox mailbox;
  private final Failures failures;
  private @Nullable Leadership leading;
  private @Nullable Watch calls;

  /**
   * Creates a dispatcher with no jobs.
   *
   * @param open opens the jobs bucket
   */
  Duties(Supplier<CompletionStage<Bucket>> open, LocksOptions options, Mailbox mailbox) {
    this.open = open;
    this.scheduler = options.scheduler();
    this.mailbox = mailbox;
    this.failures = new Failures("open and watch the jobs bucket", options.random());
  }

  /** Adds a job. Must be called before joining the election. */
  void add(String job, Duty duty) {
    mailbox.run(() -> duties.put(job, duty));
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
          if (calls != null) {
            calls.close();
          }
          duties.values().forEach(Duty::stop);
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
                            again(Waiting.causeOf(error), () -> begin(term));
                          } else {
                            listen(term, bucket);
                            var begun = new Duty.Term(term, bucket);
                            duties.values().forEach(duty -> duty.lead(begun));
                          }
                        }));
  }

  private void again(Throwable why, Runnable attempt) {
    scheduler.schedule(failures.add(why), () -> mailbox.run(attempt));
  }

  private void listen(Leadership term, Bucket bucket) {
    if (leading != term) {
      return;
    }
    calls =
        bucket.watch(
            JobState.calls(),
            new WatchListener() {
              @Override
              public void onEntry(Entry call) {
                mailbox.run(() -> disturb(JobState.jobOf(call.key())));
              }

              @Override
              public void onSynced(long revision) {
                mailbox.run(failures::end);
              }

              @Override
              public void onClosed(HoldfastException why) {
                mailbox.run(() -> again(why, () -> listen(term, bucket)));
              }
            });
  }

  /** Wakes a job's runner. Ignores unknown jobs, which a newer application version may define. */
  private void disturb(String job) {
    var duty = duties.get(job);
    if (duty != null) {
      duty.disturb();
    }
  }

  /** Stops starting runs. The future completes when no run is active. */
  CompletableFuture<Void> drain() {
    var drained = new CompletableFuture<Void>();
    mailbox.run(
        () -> {
          var idle = duties.values().stream().map(Duty::drain).toArray(CompletableFuture<?>[]::new);
          var unused = CompletableFuture.allOf(idle).thenRun(() -> drained.complete(null));
        });
    return drained;
  }

  /** Interrupts all active runs. */
  void interrupt() {
    mailbox.run(() -> duties.values().forEach(Duty::interrupt));
  }
}
