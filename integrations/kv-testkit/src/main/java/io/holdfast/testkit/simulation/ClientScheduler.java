package io.holdfast.testkit.simulation;

import io.holdfast.kv.time.Clock;
import io.holdfast.kv.time.Scheduler;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * The scheduler and clocks of one simulated process. Tasks that become due while it is paused run
 * when it resumes.
 *
 * <p>The monotonic clock advances during a pause, as in a long GC, but stops during a suspend, as
 * in a frozen VM. The wall clock always advances.
 *
 * <p>Thread-safe. Tasks run on the thread that drives the {@link VirtualScheduler}.
 */
public final class ClientScheduler implements Scheduler {
  private enum Life {
    RUNNING,
    PAUSED,
    DEAD
  }

  private final String name;
  private final VirtualScheduler world;
  private final ClientClock clock;
  private final List<Timer> held = new ArrayList<>();
  private Life life = Life.RUNNING;

  ClientScheduler(String name, VirtualScheduler world) {
    this.name = name;
    this.world = world;
    this.clock = new ClientClock(world.clock());
  }

  /** Returns the process name. */
  public String name() {
    return name;
  }

  @Override
  public Clock clock() {
    return clock;
  }

  @Override
  public void execute(Runnable task) {
    schedule(Duration.ZERO, task);
  }

  @Override
  public Cancellation schedule(Duration delay, Runnable task) {
    long delayNanos = Math.max(0, VirtualScheduler.nanosOf(delay));
    long due = clock.nanos() + delayNanos;
    var timer = new Timer(due < 0 ? Long.MAX_VALUE : due, task);
    timer.arm();
    return timer;
  }

  /** Pauses the process, but not its clocks, until {@link #resume}. */
  public synchronized void pause() {
    if (life == Life.RUNNING) {
      life = Life.PAUSED;
    }
  }

  /** Stops the process and its monotonic clock, until {@link #resume}. */
  public synchronized void suspend() {
    if (life == Life.RUNNING) {
      life = Life.PAUSED;
      clock.stop();
    }
  }

  /** Resumes the process and runs its overdue tasks. */
  public synchronized void resume() {
    if (life == Life.PAUSED) {
      life = Life.RUNNING;
      clock.go();
      List<Timer> late = List.copyOf(held);
      held.clear();
      late.forEach(Timer::arm);
    }
  }

  /** Stops the process permanently. */
  public synchronized void kill() {
    life = Life.DEAD;
    held.clear();
  }

  /** Returns whether the process is running. */
  public synchronized boolean running() {
    return life == Life.RUNNING;
  }

  /** Returns whether the process was killed. */
  public synchronized boolean dead() {
    return life == Life.DEAD;
  }

  /**
   * Sets the rate of the monotonic clock.
   *
   * @param partsPerMillion a positive rate, where 1,000,000 is true time
   */
  public void clockRate(long partsPerMillion) {
    if (partsPerMillion <= 0) {
      throw new IllegalArgumentException(
          "clock rate of " + name + " must be positive, got " + partsPerMillion);
    }
    clock.setRate(partsPerMillion);
  }

  /** Sets how far the wall clock is ahead of true time (negative: behind). */
  public void wallError(Duration ahead) {
    clock.setWallError(ahead);
  }

  /** Runs a timer if the process is running and the timer is due on its own clock. */
  private void fire(Timer timer) {
    synchronized (this) {
      if (life == Life.DEAD || timer.cancelled) {
        return;
      }
      if (life == Life.PAUSED) {
        held.add(timer);
        return;
      }
      if (clock.nanos() < timer.dueNanos) {
        timer.arm();
        return;
      }
    }
    timer.task.run();
  }

  private final class Timer implements Cancellation {
    private final long dueNanos;
    private final Runnable task;
    private volatile boolean cancelled;
    private volatile Cancellation pending = () -> {};

    Timer(long dueNanos, Runnable task) {
      this.dueNanos = dueNanos;
      this.task = task;
    }

    void arm() {
      long left = Math.max(0, dueNanos - clock.nanos());
      pending = world.schedule(Duration.ofNanos(clock.worldNanosFor(left)), () -> fire(this));
    }

    @Override
    public void cancel() {
      cancelled = true;
      pending.cancel();
    }
  }
}
