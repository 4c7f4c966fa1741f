package io.holdfast.election;

import io.holdfast.kv.Bytes;
import io.holdfast.kv.Waiting;
import io.holdfast.kv.time.DurationText;
import io.holdfast.kv.time.Mailbox;
import io.holdfast.kv.time.Scheduler;
import io.holdfast.locks.HoldState;
import io.holdfast.locks.LocksOptions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The cycle of a candidacy: campaign, lead, stop the work, release, repeat. A request to pause or
 * close ends the current step, and {@link #settle} then applies it.
 *
 * <p>Thread-safe: all but the volatile fields are confined to its mailbox.
 */
final class TermLoop {
  private static final Logger log = LoggerFactory.getLogger(TermLoop.class);

  /** The state that the application requested. */
  private enum Wish {
    STAND,
    STAND_BACK,
    END
  }

  private final LockElection election;
  private final Bytes value;
  private final Terms terms;
  private final Runnable whenClosed;
  private final Scheduler scheduler;
  private final Mailbox mailbox;

  private final Setbacks setbacks;
  private final List<CompletableFuture<Void>> settling = new ArrayList<>();
  private Wish wish = Wish.STAND;
  private CompletableFuture<HeldOffice> campaign = new CompletableFuture<>();
  private Scheduler.Cancellation retry = () -> {};

  private volatile CandidacyState state = new CandidacyState.Campaigning();
  private volatile @Nullable HeldOffice term;

  TermLoop(
      LockElection election, Bytes value, Terms terms, LocksOptions options, Runnable whenClosed) {
    this.election = election;
    this.value = value;
    this.terms = terms;
    this.whenClosed = whenClosed;
    this.scheduler = options.scheduler();
    this.mailbox = new Mailbox(scheduler);
    this.setbacks = new Setbacks(options);
  }

  /** Returns the state. A campaign is reported as hindered while the store is unreachable. */
  CandidacyState state() {
    CandidacyState now = state;
    return now instanceof CandidacyState.Campaigning
        ? election
            .silence()
            .<CandidacyState>map(error -> new CandidacyState.Hindered(error, 0))
            .orElse(now)
        : now;
  }

  /** Returns the current term, or null. */
  @Nullable HeldOffice term() {
    return term;
  }

  void begin() {
    election.events().stands(this);
    mailbox.run(this::campaign);
  }

  private void campaign() {
    state = new CandidacyState.Campaigning();
    setbacks.begin();
    campaign = election.elect(value);
    var unused =
        campaign.whenComplete(
            (office, error) ->
                mailbox.run(
                    () -> {
                      if (error == null) {
                        elected(office);
                      } else {
                        notElected(Waiting.causeOf(error));
                      }
                    }));
  }

  private void notElected(Throwable error) {
    if (wish != Wish.STAND || error instanceof CancellationException) {
      settle();
      return;
    }
    Duration pause = setbacks.end();
    // Log only at powers of two, so that a long outage does not flood the log.
    if (Integer.bitCount(setbacks.inARow()) <= 1) {
      log.warn(
          "A campaign in election '{}' failed; retrying in {}",
          election.name(),
          DurationText.display(pause),
          error);
    }
    campaignIn(pause, new CandidacyState.Hindered(error, setbacks.inARow()));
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

  private void elected(HeldOffice office) {
    if (wish == Wish.STAND) {
      setbacks.begin();
      term = office;
      state = new CandidacyState.Leading(office.epoch());
      log.info("This process leads '{}' in epoch {}", office.election(), office.epoch());
      terms.elected(this, office);
      office.onState(now -> mailbox.run(() -> follow(office, now)));
    } else {
      giveBack(office, this::settle);
    }
  }

  private void follow(HeldOffice office, HoldState now) {
    if (now instanceof HoldState.Lost lost) {
      end(office, new Revocation.Lost(lost.reason()));
    } else if (now instanceof HoldState.Released) {
      end(office, new Revocation.Resigned());
    }
  }

  private void end(HeldOffice office, Revocation reason) {
    if (term == office) {
      office.stepDown();
      term = null;
      state = new CandidacyState.Ending(reason);
      terms.revoked(office, reason, () -> mailbox.run(() -> giveBack(office, this::over)));
    }
  }

  /** Releases leadership. After a loss this completes immediately. */
  private void giveBack(HeldOffice office, Runnable next) {
    var unused = office.resignAsync().whenComplete((outcome, refused) -> mailbox.run(next));
  }

  /** Backs off after a short term, so that other candidates can lead. */
  private void over() {
    Duration pause = setbacks.end();
    if (wish == Wish.STAND && !pause.isZero()) {
      campaignIn(pause, new CandidacyState.CoolingDown(setbacks.inARow()));
      tellSettled();
    } else {
      settle();
    }
  }

  /** Moves to the requested state once no step is in progress. */
  private void settle() {
    switch (wish) {
      case STAND -> campaign();
      case STAND_BACK -> state = new CandidacyState.Paused();
      case END -> {
        state = new CandidacyState.Closed();
        election.events().standsNoMore(this);
        whenClosed.run();
      }
    }
    tellSettled();
  }

  private void tellSettled() {
    settling.forEach(this::complete);
    settling.clear();
  }

  /** Completes on another thread, because dependent stages may block. */
  private void complete(CompletableFuture<Void> settled) {
    new Mailbox(scheduler).execute(() -> settled.complete(null));
  }

  /** Ends the current step, after which {@link #settle} runs. */
  private void interrupt(Revocation reason) {
    HeldOffice leading = term;
    if (leading != null) {
      end(leading, reason);
    } else if (state instanceof CandidacyState.Campaigning) {
      campaign.cancel(false);
    } else if (!(state instanceof CandidacyState.Ending)) {
      retry.cancel();
      settle();
    }
  }

  private CompletableFuture<Void> wish(Wish wished, Revocation reason) {
    var settled = new CompletableFuture<Void>();
    mailbox.run(
        () -> {
          if (wish != Wish.END) {
            wish = wished;
          }
          settling.add(settled);
          interrupt(reason);
        });
    return settled;
  }

  /** See {@link Candidacy#pauseAsync}. */
  CompletableFuture<Void> pause() {
    return wish(Wish.STAND_BACK, new Revocation.Paused());
  }

  /** See {@link Candidacy#closeAsync}. */
  CompletableFuture<Void> close() {
    return wish(Wish.END, new Revocation.Closed());
  }

  /** See {@link Candidacy#resignAsync}. */
  CompletableFuture<Void> resign() {
    var settled = new CompletableFuture<Void>();
    mailbox.run(
        () -> {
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
    mailbox.run(
        () -> {
          if (wish == Wish.STAND_BACK) {
            wish = Wish.STAND;
            if (state instanceof CandidacyState.Paused) {
              settle();
            }
          }
        });
  }
}
