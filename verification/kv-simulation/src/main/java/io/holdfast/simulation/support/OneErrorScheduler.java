package io.holdfast.simulation.support;

import io.holdfast.kv.time.Scheduler;
import java.time.Duration;

/**
 * Throws an error from one chosen call of a scheduler or its clock, as a full heap can. Confined to
 * the test's thread.
 */
public final class OneErrorScheduler extends ForwardingScheduler {
  private final Scheduler real;
  private int callsLeft = -1;
  private boolean inline = true;

  /** Tasks run on the calling thread until {@link #failAfter}, so that the setup may block. */
  public OneErrorScheduler(Scheduler real) {
    super(real);
    this.real = real;
  }

  /** Lets that many calls succeed, and fails the next. */
  public void failAfter(int calls) {
    inline = false;
    callsLeft = calls;
  }

  /** Throws no more errors, and returns whether one was thrown. */
  public boolean disarm() {
    boolean thrown = callsLeft < 0;
    callsLeft = -1;
    return thrown;
  }

  /** Runs a task, which the error may end half way. */
  public static void contain(Runnable task) {
    try {
      task.run();
    } catch (InternalError expected) {
      // Only this task fails.
    }
  }

  private void mayFail() {
    if (callsLeft >= 0 && callsLeft-- == 0) {
      throw new InternalError("thrown on purpose");
    }
  }

  @Override
  public void execute(Runnable task) {
    mayFail();
    if (inline) {
      task.run();
    } else {
      real.execute(() -> contain(task));
    }
  }

  @Override
  public Cancellation schedule(Duration delay, Runnable task) {
    mayFail();
    return real.schedule(delay, () -> contain(task));
  }

  @Override
  public Cancellation repeat(Duration period, Runnable task) {
    mayFail();
    return real.repeat(period, () -> contain(task));
  }

  @Override
  public long nanos() {
    mayFail();
    return real.clock().nanos();
  }
}
