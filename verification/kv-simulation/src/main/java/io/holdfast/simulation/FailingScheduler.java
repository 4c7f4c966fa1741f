package io.holdfast.simulation;

import io.holdfast.kv.internal.time.ListenerCall;
import io.holdfast.kv.time.Clock;
import io.holdfast.kv.time.Scheduler;
import java.time.Duration;
import java.time.Instant;
import java.util.function.BooleanSupplier;
import java.util.random.RandomGenerator;

/**
 * Simulates a full heap: calls to the scheduler and its clock throw an error, which ends the
 * calling task half way. Like {@code ThreadScheduler}, it keeps the timers that it has accepted.
 * Confined to the simulation thread.
 */
public final class FailingScheduler implements Scheduler, Clock {
  private final Scheduler real;
  private BooleanSupplier fails = () -> false;
  private int thrown;

  /** Wraps the scheduler of a process. */
  public FailingScheduler(Scheduler real) {
    this.real = real;
  }

  /** Stands for {@link OutOfMemoryError}, on which JUnit would end the run. */
  public static final class SimulatedError extends VirtualMachineError {
    private static final long serialVersionUID = 1;

    private SimulatedError() {
      super("thrown on purpose");
    }
  }

  /**
   * Fails calls for up to {@code longest}, in a random way: one call, some calls, or all of them.
   */
  public void failAtRandom(RandomGenerator random, Duration longest) {
    long end = real.clock().nanos() + random.nextLong(longest.toNanos());
    int[] untilFailure = {random.nextInt(200)};
    BooleanSupplier chosen =
        switch (random.nextInt(3)) {
          case 0 -> () -> untilFailure[0]-- == 0;
          case 1 -> () -> random.nextInt(20) == 0;
          default -> () -> true;
        };
    fails = () -> real.clock().nanos() < end && chosen.getAsBoolean();
  }

  /** Returns the number of errors so far. */
  public int errors() {
    return thrown;
  }

  private void mayFail() {
    if (fails.getAsBoolean() && !isTimingAListener()) {
      thrown++;
      throw new SimulatedError();
    }
  }

  /** That allocates nothing, and an error would stand for one of the application's listener. */
  private static boolean isTimingAListener() {
    return StackWalker.getInstance()
        .walk(frames ->
            frames
                .skip(3)
                .limit(1)
                .anyMatch(frame -> frame.getClassName().equals(ListenerCall.class.getName())));
  }

  /** Lets an error end only its task, as on a pool thread. */
  private static Runnable contained(Runnable task) {
    return () -> {
      try {
        task.run();
      } catch (SimulatedError expected) {
        // The pool replaces the thread.
      }
    };
  }

  @Override
  public void execute(Runnable task) {
    mayFail();
    real.execute(contained(task));
  }

  @Override
  public Cancellation schedule(Duration delay, Runnable task) {
    mayFail();
    return real.schedule(delay, contained(task));
  }

  @Override
  public Cancellation repeat(Duration period, Runnable task) {
    mayFail();
    return real.repeat(period, contained(task));
  }

  @Override
  public Clock clock() {
    return this;
  }

  @Override
  public long nanos() {
    mayFail();
    return real.clock().nanos();
  }

  @Override
  public Instant wallTime() {
    mayFail();
    return real.clock().wallTime();
  }
}
