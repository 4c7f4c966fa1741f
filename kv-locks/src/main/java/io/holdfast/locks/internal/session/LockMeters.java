package io.holdfast.locks.internal.session;

import io.holdfast.locks.LossReason;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.LongTaskTimer;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Timer;
import java.time.Duration;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * Registers and updates lock and lease meters. Lock names are not tags because their number is
 * unbounded. Clients that share a registry add to the same meters. Thread-safe.
 */
final class LockMeters implements LockListener {
  private static final List<String> LOSSES =
      List.of("expired", "taken_over", "forced", "unreachable", "time_up");

  private final Map<Outcome, Timer> acquisitions = new EnumMap<>(Outcome.class);
  private final LongTaskTimer waiters;
  private final LongTaskTimer held;
  private final Timer durations;
  private final Counter takeovers;
  private final Map<String, Counter> lost = new HashMap<>();
  private final Map<String, Counter> leasesLost = new HashMap<>();
  private final Timer confirmed;
  private final Timer unconfirmed;
  private final Counter late;
  private final Timer margin;
  private final LongTaskTimer granted;
  private final Counter rejoins;

  LockMeters(MeterRegistry registry) {
    for (Outcome ending : Outcome.values()) {
      acquisitions.put(
          ending,
          Timer.builder("holdfast.lock.acquire")
              .description("Duration of acquire calls")
              .tag("outcome", ending.name().toLowerCase(Locale.ROOT))
              .register(registry));
    }
    waiters =
        LongTaskTimer.builder("holdfast.lock.waiters")
            .description("Acquire calls in progress")
            .register(registry);
    held =
        LongTaskTimer.builder("holdfast.lock.held")
            .description("Locks held by this process, and for how long")
            .register(registry);
    durations =
        Timer.builder("holdfast.lock.duration")
            .description("How long holds lasted, released or lost")
            .register(registry);
    takeovers =
        Counter.builder("holdfast.lock.takeovers")
            .description("Mutexes granted because a predecessor's lease ended")
            .register(registry);
    for (String reason : LOSSES) {
      lost.put(reason, counter(registry, "holdfast.lock.lost", "Holds lost", reason));
      if (!reason.equals("time_up")) {
        leasesLost.put(reason, counter(registry, "holdfast.lease.lost", "Leases lost", reason));
      }
    }
    confirmed = renewal(registry, "confirmed");
    unconfirmed = renewal(registry, "failed");
    late =
        Counter.builder("holdfast.lease.renewal.late")
            .description("Times a lease was at risk because renewals were late")
            .register(registry);
    margin =
        Timer.builder("holdfast.lease.lost.margin")
            .description("Time from detecting a loss until the store can expire the lease")
            .register(registry);
    granted =
        LongTaskTimer.builder("holdfast.lease.granted")
            .description("Live leases granted to the application, and their age")
            .register(registry);
    rejoins =
        Counter.builder("holdfast.group.rejoins")
            .description("Times a member rejoined its group after losing its lease")
            .register(registry);
  }

  private static Counter counter(
      MeterRegistry registry, String name, String description, String reason) {
    return Counter.builder(name).description(description).tag("reason", reason).register(registry);
  }

  private static Timer renewal(MeterRegistry registry, String outcome) {
    return Timer.builder("holdfast.lease.renewal")
        .description("Latency of lease renewals")
        .tag("outcome", outcome)
        .register(registry);
  }

  @Override
  public Span waiting() {
    return waiters.start()::stop;
  }

  @Override
  public void acquired(Outcome ending, Duration took) {
    Timer timer = acquisitions.get(ending);
    if (timer != null) {
      timer.record(took);
    }
  }

  @Override
  public Span holding() {
    var hold = held.start();
    return () -> durations.record(hold.stop(), TimeUnit.NANOSECONDS);
  }

  @Override
  public Span leasing() {
    return granted.start()::stop;
  }

  @Override
  public void rejoined() {
    rejoins.increment();
  }

  @Override
  public void takenOver() {
    takeovers.increment();
  }

  @Override
  public void lost(LossReason reason) {
    count(lost, reason);
  }

  @Override
  public void leaseLost(LossReason reason, Duration left) {
    if (!(reason instanceof LossReason.Closed)) {
      count(leasesLost, reason);
      margin.record(left);
    }
  }

  private static void count(Map<String, Counter> counters, LossReason reason) {
    Counter counter = counters.get(tag(reason));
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
    if (reason instanceof LossReason.TimeUp) {
      return "time_up";
    }
    return reason instanceof LossReason.UnreachablePastDeadline ? "unreachable" : "";
  }

  @Override
  public void renewed(boolean inOrder, Duration took) {
    (inOrder ? confirmed : unconfirmed).record(took);
  }

  @Override
  public void late() {
    late.increment();
  }
}
