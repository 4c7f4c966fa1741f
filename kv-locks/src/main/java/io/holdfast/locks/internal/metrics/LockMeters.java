package io.holdfast.locks.internal.metrics;

import io.holdfast.kv.internal.MeterSet;
import io.holdfast.locks.LossReason;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.LongTaskTimer;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Timer;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/**
 * Registers and updates lock and lease meters. Lock names are not tags because their number is
 * unbounded. Clients that share a registry add to the same meters. Thread-safe.
 */
public final class LockMeters implements LockListener {
  private final Function<Outcome, Timer> acquisitions;
  private final LongTaskTimer waiters;
  private final LongTaskTimer held;
  private final Timer durations;
  private final Counter takeovers;
  private final LossCounter lost;
  private final LossCounter leasesLost;
  private final Timer confirmed;
  private final Timer unconfirmed;
  private final Counter late;
  private final Timer margin;
  private final LongTaskTimer granted;
  private final Counter rejoins;

  public LockMeters(MeterRegistry registry) {
    var meters = new MeterSet(registry);
    acquisitions =
        MeterSet.each(
            Outcome.values(),
            tag ->
                meters.timer("holdfast.lock.acquire", "Duration of acquire calls", "outcome", tag));
    waiters = meters.longTaskTimer("holdfast.lock.waiters", "Acquire calls in progress");
    held =
        meters.longTaskTimer("holdfast.lock.held", "Locks held by this process, and for how long");
    durations = meters.timer("holdfast.lock.duration", "How long holds lasted, released or lost");
    takeovers =
        meters.counter(
            "holdfast.lock.takeovers", "Mutexes granted because a predecessor's lease ended");
    lost = new LossCounter(meters, "holdfast.lock.lost", "Holds lost", true);
    leasesLost = new LossCounter(meters, "holdfast.lease.lost", "Leases lost", false);
    confirmed = renewal(meters, "confirmed");
    unconfirmed = renewal(meters, "failed");
    late =
        meters.counter(
            "holdfast.lease.renewal.late", "Times a lease was at risk because renewals were late");
    margin =
        meters.timer(
            "holdfast.lease.lost.margin",
            "Time from detecting a loss until the store can expire the lease");
    granted =
        meters.longTaskTimer(
            "holdfast.lease.granted", "Live leases granted to the application, and their age");
    rejoins =
        meters.counter(
            "holdfast.group.rejoins", "Times a member rejoined its group after losing its lease");
  }

  private static Timer renewal(MeterSet meters, String outcome) {
    return meters.timer("holdfast.lease.renewal", "Latency of lease renewals", "outcome", outcome);
  }

  @Override
  public Span waiting() {
    return waiters.start()::stop;
  }

  @Override
  public void acquired(Outcome ending, Duration took) {
    acquisitions.apply(ending).record(took);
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
    lost.count(reason);
  }

  @Override
  public void leaseLost(LossReason reason, Duration left) {
    if (!(reason instanceof LossReason.Closed)) {
      leasesLost.count(reason);
      margin.record(left);
    }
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
