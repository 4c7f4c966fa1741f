package io.holdfast.schedule.internal.runner;

import io.holdfast.election.Candidacy;
import io.holdfast.election.Leadership;
import io.holdfast.election.Revocation;
import io.holdfast.election.TermListener;
import io.holdfast.kv.Bucket;
import io.holdfast.kv.internal.Supervisor;
import io.holdfast.kv.internal.thread.Mailbox;
import io.holdfast.locks.LocksOptions;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Runs all jobs while this process is the leader. Its state is confined to the mailbox. */
public final class JobDispatcher implements TermListener {
  private final JobRunners runners;
  private final Mailbox mailbox;
  private final ControlWatch control;
  private @Nullable Leadership leading;

  /** The term that the runners have received. */
  private @Nullable JobTerm begun;

  /**
   * Creates a dispatcher.
   *
   * @param open opens the jobs bucket
   */
  public JobDispatcher(
      Supplier<CompletionStage<Bucket>> open,
      JobRunners runners,
      LocksOptions options,
      Supervisor supervisor) {
    this.runners = runners;
    this.mailbox = supervisor.mailbox();
    this.control = new ControlWatch(open, runners, options, supervisor);
  }

  @Override
  public void onElected(Leadership term) {
    mailbox.run(() -> lead(term));
  }

  @SuppressWarnings("ReferenceEquality")
  private void lead(Leadership term) {
    if (leading != term) {
      stop();
      runners.takeTermsFrom(job -> begun);
      control.start(bucket -> begin(JobTerm.ofLeader(term, bucket)));
      leading = term;
    }
  }

  private void begin(JobTerm term) {
    begun = term;
    runners.forEach(runner -> runner.lead(term));
  }

  /**
   * Stops the jobs without waiting. A runner never starts a run while its previous one is active.
   */
  @Override
  @SuppressWarnings("ReferenceEquality")
  public void onRevoked(Leadership term, Revocation reason) {
    mailbox.run(() -> {
      if (leading == term) {
        stop();
      }
    });
  }

  private void stop() {
    control.stop();
    begun = null;
    if (leading != null) {
      runners.forEach(JobRunner::revoke);
      leading = null;
    }
  }

  /** Returns what keeps the jobs in step with {@code candidacy} when an error swallows an event. */
  public Supervisor.Client supervised(Candidacy candidacy) {
    return new Supervisor.Client() {
      @Override
      public void recover(Error cause) {
        runners.forEach(JobRunner::recover);
      }

      @Override
      public void check() {
        Leadership term = candidacy.term().orElse(null);
        if (term == null) {
          stop();
        } else {
          lead(term);
        }
        runners.check();
      }
    };
  }
}
