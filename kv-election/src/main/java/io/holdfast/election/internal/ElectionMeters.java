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
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Timer;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CancellationException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Registers and updates the meters of one election. Its name is a tag, because applications have
 * few elections. Thread-safe.
 */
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

  private final MeterSet meters;
  private final Clock clock;
  private final ListenerCall calls;
  private final Function<Outcome, Timer> campaigns;
  private final LossCounter lost;
  private final LongTaskTimer leading;
  private final AtomicLong epoch = new AtomicLong();
  private final Set<TermLoop> candidacies = ConcurrentHashMap.newKeySet();

  ElectionMeters(MeterRegistry registry, Clock clock, String election) {
    this.meters = new MeterSet(registry, "election", election);
    this.clock = clock;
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

  /** Creates the meters in the registry of {@code options}, which must have one. */
  static ElectionListener of(LocksOptions options, String name) {
    return new ElectionMeters(options.meters().orElseThrow(), options.scheduler().clock(), name);
  }

  private void countCandidacies(Class<? extends CandidacyState> type, String tag) {
    meters.gauge(
        "holdfast.election.candidacies",
        "Candidacies of this process by state",
        () -> candidacies.stream().filter(each -> type.isInstance(each.state())).count(),
        "state",
        tag);
  }

  @Override
  public Campaign campaigning() {
    long began = clock.nanos();
    return (leadership, error) -> {
      // A failing registry must not cost a leadership that was already granted.
      calls.tell("the end of a campaign", () -> ended(Outcome.of(leadership, error), began));
      if (leadership != null) {
        calls.tell("its election", () -> leads(leadership));
      }
    };
  }

  private void ended(Outcome ending, long began) {
    campaigns.apply(ending).record(clock.nanos() - began, TimeUnit.NANOSECONDS);
  }

  private void leads(MutexHandle leadership) {
    epoch.accumulateAndGet(leadership.token().revision(), Math::max);
    var term = leading.start();
    leadership.onState(
        now -> {
          if (now instanceof HoldState.Released) {
            term.stop();
          } else if (now instanceof HoldState.Lost loss) {
            term.stop();
            lost.count(loss.reason());
          }
        });
  }

  @Override
  public void candidacyStarted(TermLoop candidacy) {
    candidacies.add(candidacy);
  }

  @Override
  public void candidacyClosed(TermLoop candidacy) {
    candidacies.remove(candidacy);
  }

  @Override
  public void closed() {
    meters.removeGauges();
  }
}
