package io.holdfast.election.internal;

import io.holdfast.election.Candidacy;
import io.holdfast.election.CandidacyState;
import io.holdfast.election.Revocation;
import io.holdfast.kv.Bytes;
import io.holdfast.kv.Waiting;
import io.holdfast.kv.internal.Supervisor;
import io.holdfast.kv.internal.logging.Log;
import io.holdfast.kv.internal.text.DurationText;
import io.holdfast.kv.internal.thread.Mailbox;
import io.holdfast.kv.time.Scheduler;
import io.holdfast.locks.HoldState;
import io.holdfast.locks.LocksOptions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The cycle of a candidacy: campaign, lead, stop the work, release, repeat. A request to pause or
 * close ends the current step, and {@link #settle} then applies it.
 *
 * <p>Thread-safe: all but the volatile fields are confined to its mailbox.
 */
public final class TermLoop implements Supervisor.Client {
  private static final Log log = Log.of(TermLoop.class);

  /** The state that the application requested. */
  private enum Target {
    CAMPAIGN,
    PAUSE,
    CLOSE
  }

  final MutexElection election;
  private final Bytes value;
  final TermHandler terms;
  private final Consumer<TermLoop> whenClosed;
  private final Supervisor supervisor;
  private final Scheduler scheduler;
  private final Mailbox mailbox;

  private final CampaignBackoff backoff;
  private final List<CompletableFuture<Void>> settling = new ArrayList<>();
  private Target target = Target.CAMPAIGN;
  private CompletableFuture<MutexLeadership> campaign = new CompletableFuture<>();
  private Scheduler.Cancellation retry = () -> {};
  private @Nullable Handover handover;

  private volatile CandidacyState state = new CandidacyState.Campaigning();
  private volatile @Nullable MutexLeadership term;

  /** Creates a loop, to which the owner of the supervisor passes on its checks and errors. */
  TermLoop(
      MutexElection election,
      Bytes value,
      TermHandler terms,
      LocksOptions options,
      Supervisor supervisor,
      Consumer<TermLoop> whenClosed) {
    this.election = election;
    this.value = value;
    this.terms = terms;
    this.whenClosed = whenClosed;
    this.supervisor = supervisor;
    this.scheduler = supervisor.scheduler();
    this.mailbox = supervisor.mailbox();
    this.backoff = new CampaignBackoff(options);
  }

  /** Returns the state. A campaign is reported as hindered while the store is unreachable. */
  CandidacyState state() {
    CandidacyState now = state;
    MutexLeadership leading = term;
    if (leading != null && leading.state() instanceof HoldState.Lost lost) {
      // The mailbox may not have learnt of it yet.
      return new CandidacyState.Ending(new Revocation.Lost(lost.reason()));
    }
    return now instanceof CandidacyState.Campaigning
        ? election
            .storeFailure()
            .<CandidacyState>map(error -> new CandidacyState.Hindered(error, 0))
            .orElse(now)
        : now;
  }

  Role role() {
    return election.role;
  }

  /** Returns the current term, or null. */
  @Nullable MutexLeadership term() {
    return term;
  }

  void begin() {
    election.events.candidacyStarted(this);
    mailbox.run(this::campaign);
  }

  /** Returns the supervisor, to which the work of a term reports this library's errors. */
  public Supervisor supervisor() {
    return supervisor;
  }

  /** Ends the current step. A term ends too, because its work may never have started. */
  @Override
  public void recover(Error cause) {
    if (term != null) {
      follow(term, term.state());
    }
    if (term != null) {
      end(term, new Revocation.Resigned());
    } else if (handover != null) {
      handover.repeat();
    } else if (state instanceof CandidacyState.Campaigning) {
      campaign.cancel(false);
      campaignEnded(campaign);
    } else {
      retry.cancel();
      settle();
    }
  }

  @Override
  public void check() {
    MutexLeadership leading = term;
    if (leading != null && !leading.isLeader()) {
      mailbox.run(() -> follow(leading, leading.state()));
    } else if (handover != null) {
      mailbox.run(handover::advance);
    } else if (campaign.isDone()) {
      var ended = campaign;
      mailbox.run(() -> campaignEnded(ended));
    }
  }

  private void campaign() {
    state = new CandidacyState.Campaigning();
    backoff.begin();
    var begun = election.elect(value, MutexLeadership::new, supervisor::failed);
    campaign = begun;
    var _ = begun.whenComplete((leadership, error) -> mailbox.run(() -> campaignEnded(begun)));
  }

  @SuppressWarnings("ReferenceEquality")
  private void campaignEnded(CompletableFuture<MutexLeadership> ended) {
    if (ended != campaign) {
      return;
    }
    var none = new CompletableFuture<MutexLeadership>();
    MutexLeadership leadership;
    try {
      leadership = ended.join();
    } catch (CancellationException | CompletionException e) {
      campaign = none;
      notElected(Waiting.causeOf(e));
      return;
    }
    // Each branch records the leadership before anything else can fail.
    if (target == Target.CAMPAIGN) {
      term = leadership;
      campaign = none;
      elected(leadership);
    } else {
      handover = new Handover(leadership, null);
      campaign = none;
      handover.advance();
    }
  }

  private void notElected(Throwable error) {
    if (target != Target.CAMPAIGN || error instanceof CancellationException) {
      settle();
      return;
    }
    Duration pause = backoff.end();
    // Log only at powers of two, so that a long outage does not flood the log.
    if (Integer.bitCount(backoff.consecutive()) <= 1) {
      log.warn(
          "A campaign in {} failed; retrying in {}",
          role().place(),
          DurationText.display(pause),
          error);
    }
    campaignIn(pause, new CandidacyState.Hindered(error, backoff.consecutive()));
  }

  private void campaignIn(Duration pause, CandidacyState meanwhile) {
    state = meanwhile;
    retry = scheduler.schedule(pause, () -> mailbox.run(this::retry));
  }

  private void retry() {
    if (state instanceof CandidacyState.Hindered || state instanceof CandidacyState.CoolingDown) {
      campaign();
    }
  }

  private void elected(MutexLeadership leadership) {
    backoff.begin();
    leadership.keepUntilResigned();
    state = new CandidacyState.Leading(leadership.epoch());
    log.at(
        role().level(),
        "This process leads '{}' in epoch {}",
        leadership.election(),
        leadership.epoch());
    terms.elected(this, leadership);
    leadership.onState(now -> mailbox.run(() -> follow(leadership, now)));
  }

  private void follow(MutexLeadership leadership, HoldState now) {
    if (now instanceof HoldState.Lost lost) {
      end(leadership, new Revocation.Lost(lost.reason()));
    } else if (now instanceof HoldState.Released) {
      end(leadership, new Revocation.Resigned());
    }
  }

  private void end(MutexLeadership leadership, Revocation reason) {
    if (term == leadership) {
      leadership.stepDown();
      state = new CandidacyState.Ending(reason);
      handover = new Handover(leadership, reason);
      term = null;
      handover.advance();
    }
  }

  /** Stops the work of a term and then releases the leadership. Each step can be repeated. */
  private final class Handover {
    private final MutexLeadership leadership;

    /** Null if the term has never begun. */
    private final @Nullable Revocation reason;

    private boolean revoked;
    private volatile boolean stopped;
    private @Nullable CompletableFuture<?> released;

    Handover(MutexLeadership leadership, @Nullable Revocation reason) {
      this.leadership = leadership;
      this.reason = reason;
    }

    void repeat() {
      revoked = stopped;
      advance();
    }

    void advance() {
      if (handover != this) {
        return;
      }
      if (reason != null && !revoked) {
        terms.revoked(leadership, reason, this::onStopped);
        revoked = true;
      }
      if (released == null && (reason == null || stopped)) {
        // After a loss this completes immediately.
        released = leadership.resignAsync();
        var _ = released.whenComplete((outcome, refused) -> mailbox.run(this::advance));
      }
      if (released != null && released.isDone()) {
        handover = null;
        if (reason == null) {
          settle();
        } else {
          onTermEnded();
        }
      }
    }

    private void onStopped() {
      stopped = true;
      mailbox.run(this::advance);
    }
  }

  /** Backs off after a short term, so that other candidates can lead. */
  private void onTermEnded() {
    Duration pause = backoff.end();
    if (target == Target.CAMPAIGN && !pause.isZero()) {
      campaignIn(pause, new CandidacyState.CoolingDown(backoff.consecutive()));
      notifySettled();
    } else {
      settle();
    }
  }

  /** Moves to the requested state once no step is in progress. */
  private void settle() {
    switch (target) {
      case CAMPAIGN -> campaign();
      case PAUSE -> state = new CandidacyState.Paused();
      case CLOSE -> {
        state = new CandidacyState.Closed();
        election.events.candidacyClosed(this);
        whenClosed.accept(this);
      }
    }
    notifySettled();
  }

  private void notifySettled() {
    settling.forEach(this::complete);
    settling.clear();
  }

  /** Completes on another thread, because dependent stages may block. */
  private void complete(CompletableFuture<Void> settled) {
    new Mailbox(scheduler).execute(() -> settled.complete(null));
  }

  /** Ends the current step, after which {@link #settle} runs. */
  private void interrupt(Revocation reason) {
    MutexLeadership leading = term;
    if (leading != null) {
      end(leading, reason);
    } else if (state instanceof CandidacyState.Campaigning) {
      campaign.cancel(false);
    } else if (!(state instanceof CandidacyState.Ending)) {
      retry.cancel();
      settle();
    }
  }

  private CompletableFuture<Void> target(Target wished, Revocation reason) {
    var settled = new CompletableFuture<Void>();
    mailbox.run(() -> {
      if (target != Target.CLOSE) {
        target = wished;
      }
      settling.add(settled);
      interrupt(reason);
    });
    return settled;
  }

  /** See {@link Candidacy#pauseAsync}. */
  CompletableFuture<Void> pause() {
    return target(Target.PAUSE, new Revocation.Paused());
  }

  /** See {@link Candidacy#closeAsync}. */
  public CompletableFuture<Void> close() {
    return target(Target.CLOSE, new Revocation.Closed());
  }

  /** Starts closing, and returns what the calling thread can wait for: not its own work. */
  CompletableFuture<Void> closeForCaller() {
    var closed = close();
    return terms.isWorker() ? CompletableFuture.completedFuture(null) : closed;
  }

  /** See {@link Candidacy#resignAsync}. */
  CompletableFuture<Void> resign() {
    var settled = new CompletableFuture<Void>();
    mailbox.run(() -> {
      if (term != null || state instanceof CandidacyState.Ending) {
        settling.add(settled);
        interrupt(new Revocation.Resigned());
      } else {
        complete(settled);
      }
    });
    return settled;
  }

  /** See {@link Candidacy#resume}. */
  void resume() {
    mailbox.run(() -> {
      if (target == Target.PAUSE) {
        target = Target.CAMPAIGN;
        if (state instanceof CandidacyState.Paused) {
          settle();
        }
      }
    });
  }
}
