package io.holdfast.election.internal;

import io.holdfast.election.CandidacyState;
import io.holdfast.kv.time.Clock;
import io.holdfast.kv.time.ListenerCall;
import io.holdfast.locks.HoldState;
import io.holdfast.locks.LocksOptions;
import io.holdfast.locks.LossReason;
import io.holdfast.locks.MutexHandle;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.LongTaskTimer;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Timer;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CancellationException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * Registers and updates the meters of one election. Its name is a tag, because applications have
 * few elections. Thread-safe.
 */
final class ElectionMeters implements ElectionListener {
  private static final List<String> LOSSES =
      List.of("expired", "taken_over", "forced", "unreachable");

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

  private final MeterRegistry registry;
  private final Clock clock;
  private final ListenerCall calls;
  private final Map<Outcome, Timer> campaigns = new EnumMap<>(Outcome.class);
  private final Map<String, Counter> lost = new HashMap<>();
  private final LongTaskTimer leading;
  private final AtomicLong epoch = new AtomicLong();
  private final Set<TermLoop> candidacies = ConcurrentHashMap.newKeySet();
  private final List<Gauge> gauges = new ArrayList<>();

  ElectionMeters(MeterRegistry registry, Clock clock, String election) {
    this.registry = registry;
    this.clock = clock;
    this.calls = new ListenerCall("election '" + election + "'", clock);
    for (Outcome ending : Outcome.values()) {
      campaigns.put(
          ending,
          Timer.builder("holdfast.election.campaign")
              .description("Duration of campaigns")
              .tags("election", election, "outcome", ending.name().toLowerCase(Locale.ROOT))
              .register(registry));
    }
    for (String reason : LOSSES) {
      lost.put(
          reason,
          Counter.builder("holdfast.election.lost")
              .description("Terms that ended by loss, not by resignation")
              .tags("election", election, "reason", reason)
              .register(registry));
    }
    leading =
        LongTaskTimer.builder("holdfast.election.leading")
            .description("Active terms of this process")
            .tag("election", election)
            .register(registry);
    gauges.add(
        Gauge.builder("holdfast.election.epoch", epoch, AtomicLong::get)
            .description("Revision in the epoch of this process's newest term; 0: none yet")
            .tag("election", election)
            .register(registry));
    STATE_TAGS.forEach(
        (type, state) ->
            gauges.add(
                Gauge.builder("holdfast.election.candidacies", candidacies, all -> in(type, all))
                    .description("Candidacies of this process by state")
                    .tags("election", election, "state", state)
                    .register(registry)));
  }

  /** Creates the meters in the registry of {@code options}, which must have one. */
  static ElectionListener of(LocksOptions options, String name) {
    return new ElectionMeters(options.meters().orElseThrow(), options.scheduler().clock(), name);
  }

  private static long in(Class<? extends CandidacyState> type, Set<TermLoop> candidacies) {
    return candidacies.stream().filter(each -> type.isInstance(each.state())).count();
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
    Timer timer = campaigns.get(ending);
    if (timer != null) {
      timer.record(clock.nanos() - began, TimeUnit.NANOSECONDS);
    }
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
            count(loss.reason());
          }
        });
  }

  private void count(LossReason reason) {
    Counter counter = lost.get(tag(reason));
    if (counter != null) {
      counter.increment();
    }
  }

  /** Returns the tag value, or an empty string for a close, which is not counted. */
  private static String tag(LossReason reason) {
    if (reason instanceof LossReason.Expired) {
      return "expired";
    }
    if (reason instanceof LossReason.TakenOver) {
      return "taken_over";
    }
    if (reason instanceof LossReason.Forced) {
      return "forced";
    }
    return reason instanceof LossReason.UnreachablePastDeadline ? "unreachable" : "";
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
    gauges.forEach(registry::remove);
  }
}
