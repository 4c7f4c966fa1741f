package io.holdfast.election.internal;

import static java.util.concurrent.TimeUnit.NANOSECONDS;

import io.holdfast.election.CandidacyState;
import io.holdfast.kv.internal.MeterSet;
import io.holdfast.kv.internal.time.ListenerCall;
import io.holdfast.kv.time.Clock;
import io.holdfast.locks.HoldState;
import io.holdfast.locks.LocksOptions;
import io.holdfast.locks.MutexHandle;
import io.holdfast.locks.internal.metrics.LossCounter;
import io.micrometer.core.instrument.LongTaskTimer;
import io.micrometer.core.instrument.Timer;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CancellationException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** The meters of the elections that have a campaign, a term or a candidacy. Thread-safe. */
final class ElectionMeters implements ElectionListener {
  /** The tag value of each state. Closed candidacies are not counted. */
  private static final Map<Class<? extends CandidacyState>, String> STATE_TAGS =
      Map.of(
          CandidacyState.Campaigning.class, "campaigning",
          CandidacyState.Hindered.class, "hindered",
          CandidacyState.CoolingDown.class, "cooling_down",
          CandidacyState.Leading.class, "leading",
          CandidacyState.Ending.class, "ending",
          CandidacyState.Paused.class, "paused");

  /** How a campaign ended. */
  private enum Outcome {
    ELECTED,
    TIMED_OUT,
    /** The campaign was cancelled. */
    WITHDRAWN,
    /** The client was closed, or the store returned a permanent error. */
    FAILED;

    static Outcome of(@Nullable MutexHandle leadership, @Nullable Throwable error) {
      if (leadership != null) {
        return ELECTED;
      }
      if (error == null) {
        return TIMED_OUT;
      }
      boolean gaveUp =
          error instanceof CancellationException || error instanceof InterruptedException;
      return gaveUp ? WITHDRAWN : FAILED;
    }
  }

  /** The meters of one election. Its users are campaigns and the loops of candidacies. */
  private static final class OfElection {
    final Function<Outcome, Timer> campaigns;
    final LossCounter lost;
    final LongTaskTimer leading;
    final AtomicLong epoch = new AtomicLong();

    OfElection(SharedMeters shared, Set<Object> users) {
      MeterSet meters = shared.set;
      campaigns =
          MeterSet.each(
              Outcome.values(),
              tag ->
                  meters.timer(
                      "holdfast.election.campaign", "Duration of campaigns", "outcome", tag));
      lost =
          new LossCounter(
              meters,
              "holdfast.election.lost",
              "Terms that ended by loss, not by resignation",
              false);
      leading = meters.longTaskTimer("holdfast.election.leading", "Active terms of this process");
      shared.gauge(
          "holdfast.election.epoch",
          "Revision in the epoch of this process's newest term; 0: none yet",
          Math::max,
          epoch::get);
      STATE_TAGS.forEach((type, tag) ->
          shared.gauge(
              "holdfast.election.candidacies",
              "Candidacies of this process by state",
              Long::sum,
              () -> users.stream().filter(user -> isIn(type, user)).count(),
              "state",
              tag));
    }

    private static boolean isIn(Class<? extends CandidacyState> state, Object user) {
      return user instanceof TermLoop candidacy && state.isInstance(candidacy.state());
    }

    void leads(MutexHandle leadership, Runnable afterwards) {
      epoch.accumulateAndGet(leadership.token().revision(), Math::max);
      var term = leading.start();
      leadership.onState(now -> {
        if (now instanceof HoldState.Lost loss) {
          lost.count(loss.reason());
        }
        if (now instanceof HoldState.Lost || now instanceof HoldState.Released) {
          term.stop();
          afterwards.run();
        }
      });
    }
  }

  private final UsedMeters<Object, OfElection> used;
  private final Clock clock;

  private ElectionMeters(LocksOptions options) {
    this.used = new UsedMeters<>(options, "election", OfElection::new);
    this.clock = options.scheduler().clock();
  }

  /** Creates the listener. The options must have a registry. */
  static ElectionListener of(LocksOptions options) {
    return new ElectionMeters(options);
  }

  @Override
  public Campaign campaigning(String election) {
    long began = clock.nanos();
    var user = new Object();
    OfElection meters = used.use(election, user);
    Runnable release = () -> used.release(election, user);
    var calls = new ListenerCall("election '" + election + "'", clock);
    return (leadership, error) -> {
      Timer timer = meters.campaigns.apply(Outcome.of(leadership, error));
      // A failing registry must not cost a leadership that was already granted.
      calls.tell("the end of a campaign", () -> timer.record(clock.nanos() - began, NANOSECONDS));
      if (leadership == null) {
        release.run();
      } else {
        calls.tell("its election", () -> meters.leads(leadership, release));
      }
    };
  }

  @Override
  public void candidacyStarted(TermLoop candidacy) {
    used.use(candidacy.role().lock(), candidacy);
  }

  @Override
  public void candidacyClosed(TermLoop candidacy) {
    used.release(candidacy.role().lock(), candidacy);
  }

  @Override
  public void closed() {
    used.close();
  }
}
