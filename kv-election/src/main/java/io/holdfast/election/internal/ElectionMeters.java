package io.holdfast.election.internal;

import io.holdfast.election.CandidacyState;
import io.holdfast.kv.internal.MeterSet;
import io.holdfast.kv.time.Clock;
import io.holdfast.kv.time.ListenerCall;
import io.holdfast.locks.HoldState;
import io.holdfast.locks.LocksOptions;
import io.holdfast.locks.MutexHandle;
import io.holdfast.locks.internal.session.LossCounter;
import io.micrometer.core.instrument.LongTaskTimer;
import io.micrometer.core.instrument.Timer;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CancellationException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** The meters of one election, whose name is their tag. Thread-safe. */
final class ElectionMeters {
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

  final MeterSet meters;
  private final Clock clock;
  private final ListenerCall calls;
  private final Function<Outcome, Timer> campaigns;
  private final LossCounter lost;
  private final LongTaskTimer leading;
  private final AtomicLong epoch = new AtomicLong();
  final Set<TermLoop> candidacies = ConcurrentHashMap.newKeySet();

  ElectionMeters(LocksOptions options, String election) {
    this.meters = new MeterSet(options.meters().orElseThrow(), "election", election);
    this.clock = options.scheduler().clock();
    this.calls = new ListenerCall("election '" + election + "'", clock);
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
    meters.gauge(
        "holdfast.election.epoch",
        "Revision in the epoch of this process's newest term; 0: none yet",
        epoch::get);
    STATE_TAGS.forEach(this::countCandidacies);
  }

  private void countCandidacies(Class<? extends CandidacyState> type, String tag) {
    meters.gauge(
        "holdfast.election.candidacies",
        "Candidacies of this process by state",
        () -> candidacies.stream().filter(each -> type.isInstance(each.state())).count(),
        "state",
        tag);
  }

  /** Records a campaign, and runs {@code afterwards} when it and its term have ended. */
  ElectionListener.Campaign campaigning(Runnable afterwards) {
    long began = clock.nanos();
    return (leadership, error) -> {
      // A failing registry must not cost a leadership that was already granted.
      calls.tell("the end of a campaign", () -> ended(Outcome.of(leadership, error), began));
      if (leadership == null) {
        afterwards.run();
      } else {
        calls.tell("its election", () -> leads(leadership, afterwards));
      }
    };
  }

  private void ended(Outcome ending, long began) {
    campaigns.apply(ending).record(clock.nanos() - began, TimeUnit.NANOSECONDS);
  }

  private void leads(MutexHandle leadership, Runnable afterwards) {
    epoch.accumulateAndGet(leadership.token().revision(), Math::max);
    var term = leading.start();
    leadership.onState(
        now -> {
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
