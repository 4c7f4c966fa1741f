package io.holdfast.raft.internal.engine;

import static org.openjdk.jcstress.annotations.Expect.ACCEPTABLE;
import static org.openjdk.jcstress.annotations.Expect.FORBIDDEN;

import java.util.concurrent.atomic.AtomicInteger;
import org.openjdk.jcstress.annotations.Actor;
import org.openjdk.jcstress.annotations.Arbiter;
import org.openjdk.jcstress.annotations.JCStressTest;
import org.openjdk.jcstress.annotations.Outcome;
import org.openjdk.jcstress.annotations.State;
import org.openjdk.jcstress.infra.results.II_Result;

/** Tests that a task which is submitted during the close runs or is rejected, once. */
@JCStressTest
@Outcome(id = "1, 0", expect = ACCEPTABLE, desc = "submitted in time, and run")
@Outcome(id = "0, 1", expect = ACCEPTABLE, desc = "submitted too late, and rejected")
@Outcome(expect = FORBIDDEN, desc = "silently lost, or completed twice")
@State
public class TaskQueueCloseTest {
  private final TaskQueue tasks = new TaskQueue();
  private final AtomicInteger done = new AtomicInteger();
  private final AtomicInteger late = new AtomicInteger();

  @Actor
  public void give() {
    tasks.offer(done::incrementAndGet, late::incrementAndGet);
  }

  @Actor
  public void closeAndTake() {
    tasks.close();
    for (Runnable task = tasks.take(); task != null; task = tasks.take()) {
      task.run();
    }
  }

  @Arbiter
  public void check(II_Result result) {
    result.r1 = done.get();
    result.r2 = late.get();
  }
}
