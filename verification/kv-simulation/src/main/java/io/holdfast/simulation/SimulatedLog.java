package io.holdfast.simulation;

import io.holdfast.kv.Capabilities.Durability;
import io.holdfast.kv.UnavailableException;
import io.holdfast.kv.internal.engine.command.Command;
import io.holdfast.kv.internal.engine.command.EntryHeader;
import io.holdfast.kv.internal.engine.command.LeaseTime;
import io.holdfast.kv.internal.engine.command.Outcome;
import io.holdfast.kv.internal.engine.log.ClockPolicy;
import io.holdfast.kv.internal.engine.log.CommandLog;
import io.holdfast.kv.internal.engine.log.LogClock;
import io.holdfast.kv.internal.engine.state.StateMachine;
import io.holdfast.kv.time.Scheduler;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * A log that applies each command immediately, or rejects it while there is no leader. Lease time
 * stops between leaders (guarantee G25). Keys expire exactly at their deadline, the worst case for
 * clients. Confined to the simulation thread.
 */
final class SimulatedLog implements CommandLog {
  private final StateMachine state;
  private final Scheduler node;
  private final LogClock clock;
  private final List<LogObserver> observers = new ArrayList<>();
  private Scheduler.Cancellation nextTick = () -> {};
  private long nextTickNanos;
  private boolean led;
  private long term;
  private long index;
  private long leaseNanos;

  SimulatedLog(StateMachine state, Scheduler node) {
    this.state = state;
    this.node = node;
    this.clock = new LogClock(node.clock(), ClockPolicy.LONGEST_STEP);
    lead();
  }

  void observe(LogObserver observer) {
    observers.add(observer);
  }

  boolean led() {
    return led;
  }

  /** Removes the leader and stops lease time. */
  void stopLeading() {
    led = false;
    nextTick.cancel();
  }

  /** Starts a new term, and replays a stale expiry command, which must have no effect. */
  void lead() {
    led = true;
    term++;
    clock.resume(state.wallTime(), state.leaseTime());
    if (term > 1) {
      apply(Command.Expire.in(term - 1));
    }
    planTick(1);
  }

  @Override
  public CompletableFuture<Outcome> submit(Command command) {
    return led ? CompletableFuture.completedFuture(apply(command)) : noLeader();
  }

  @Override
  public CompletableFuture<Void> readBarrier() {
    return led ? CompletableFuture.completedFuture(null) : noLeader();
  }

  @Override
  public <T> CompletableFuture<T> atOneRevision(Supplier<T> look) {
    return CompletableFuture.completedFuture(look.get());
  }

  @Override
  public LeaseTime leaseNow() {
    return new LeaseTime(leaseNanos);
  }

  @Override
  public Durability durability() {
    return Durability.MEMORY;
  }

  @Override
  public void close() {
    stopLeading();
  }

  private void tick() {
    var now = stamp();
    if (state.nextDeadline().compareTo(now.lease()) <= 0) {
      apply(Command.Expire.in(term), now);
    }
    planTick(untilDeadline(now));
  }

  private void planTick(long nanos) {
    nextTick.cancel();
    nextTickNanos = node.clock().nanos() + nanos;
    nextTick = node.schedule(Duration.ofNanos(nanos), this::tick);
  }

  private long untilDeadline(LogClock.Stamp now) {
    long left = state.nextDeadline().nanos() - now.lease().nanos();
    return Math.max(1, Math.min(left, ClockPolicy.TICK.toNanos()));
  }

  private Outcome apply(Command command) {
    return apply(command, stamp());
  }

  private Outcome apply(Command command, LogClock.Stamp now) {
    var header = new EntryHeader(++index, term, now.wall(), now.lease());
    var outcome = state.apply(header, List.of(command)).get(0);
    for (var observer : observers) {
      observer.applied(header, command, outcome, state.view());
    }
    if (node.clock().nanos() + untilDeadline(now) < nextTickNanos) {
      planTick(untilDeadline(now));
    }
    return outcome;
  }

  private LogClock.Stamp stamp() {
    var now = clock.stamp();
    leaseNanos = now.lease().nanos();
    return now;
  }

  private static <T> CompletableFuture<T> noLeader() {
    return CompletableFuture.failedFuture(
        new UnavailableException("the simulated log has no leader: try again"));
  }
}
