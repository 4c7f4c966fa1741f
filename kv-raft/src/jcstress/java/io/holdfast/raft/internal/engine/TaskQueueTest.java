package io.holdfast.raft.internal.engine;

import static org.openjdk.jcstress.annotations.Expect.ACCEPTABLE;
import static org.openjdk.jcstress.annotations.Expect.FORBIDDEN;

import org.openjdk.jcstress.annotations.Actor;
import org.openjdk.jcstress.annotations.JCStressTest;
import org.openjdk.jcstress.annotations.Outcome;
import org.openjdk.jcstress.annotations.State;
import org.openjdk.jcstress.infra.results.ZZ_Result;

/**
 * Tests that a task which is submitted as the consumer goes idle is taken, or wakes the consumer.
 */
@JCStressTest
@Outcome(id = "true, true", expect = ACCEPTABLE, desc = "parks, and is woken")
@Outcome(id = "false, false", expect = ACCEPTABLE, desc = "takes it at once")
@Outcome(
    id = "true, false",
    expect = ACCEPTABLE,
    desc = "takes it at once, with a spurious wake-up")
@Outcome(id = "false, true", expect = FORBIDDEN, desc = "lost wake-up")
@State
public class TaskQueueTest {
  private final TaskQueue tasks = new TaskQueue();

  @Actor
  public void give(ZZ_Result result) {
    result.r1 = tasks.offer(() -> {});
  }

  @Actor
  public void take(ZZ_Result result) {
    result.r2 = tasks.pollOrMarkParked() == null;
  }
}
