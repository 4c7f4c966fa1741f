package io.holdfast.schedule;

import io.holdfast.kv.FencingToken;
import io.holdfast.schedule.internal.model.RunningWork;
import io.holdfast.schedule.internal.runner.ThreadWork;
import io.holdfast.simulation.support.CallingThreads;
import io.holdfast.simulation.support.ForwardingScheduler;
import java.time.Instant;
import org.openjdk.jcstress.annotations.Actor;
import org.openjdk.jcstress.annotations.Arbiter;
import org.openjdk.jcstress.annotations.Expect;
import org.openjdk.jcstress.annotations.JCStressTest;
import org.openjdk.jcstress.annotations.Outcome;
import org.openjdk.jcstress.annotations.State;
import org.openjdk.jcstress.infra.results.ZZ_Result;

/** Tests that stopping a job leaks no interrupt to the next task on its thread. */
@JCStressTest
@Outcome(
    id = "false, false",
    expect = Expect.ACCEPTABLE,
    desc = "interrupted before or after the work")
@Outcome(id = "true, false", expect = Expect.ACCEPTABLE, desc = "the work saw it")
@Outcome(expect = Expect.FORBIDDEN, desc = "an interrupt leaked to the thread")
@State
public class InterruptedWorkTest {
  private static final Run RUN =
      new Run(
          1,
          Run.Cause.TICK,
          Instant.EPOCH,
          Instant.EPOCH,
          null,
          Run.Outcome.BEGUN,
          0,
          new FencingToken(1, 1),
          "a",
          "");

  private final Later later = new Later();
  private boolean seen;
  private final RunningWork work =
      ThreadWork.start("job", run -> seen = Thread.currentThread().isInterrupted(), later, RUN);
  private volatile Thread worker = Thread.currentThread();

  /** Keeps the task for the actor that is its thread. */
  private static final class Later extends ForwardingScheduler {
    private Runnable task = () -> {};

    Later() {
      super(new CallingThreads());
    }

    @Override
    public void execute(Runnable given) {
      task = given;
    }
  }

  @Actor
  public void work(ZZ_Result result) {
    worker = Thread.currentThread();
    later.task.run();
    result.r1 = seen;
  }

  @Actor
  public void interrupt() {
    work.interrupt();
  }

  /** Runs after both actors, on the thread of either, and always checks the worker. */
  @Arbiter
  public void left(ZZ_Result result) {
    result.r2 = worker.isInterrupted();
    if (worker == Thread.currentThread()) {
      Thread.interrupted();
    }
  }
}
