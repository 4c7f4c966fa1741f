package io.holdfast.election;

import io.holdfast.kv.Bytes;
import io.holdfast.kv.store.InMemoryStore;
import io.holdfast.locks.LocksOptions;
import io.holdfast.simulation.support.CallingThreads;
import java.util.SplittableRandom;
import org.openjdk.jcstress.annotations.Actor;
import org.openjdk.jcstress.annotations.Arbiter;
import org.openjdk.jcstress.annotations.Expect;
import org.openjdk.jcstress.annotations.JCStressTest;
import org.openjdk.jcstress.annotations.Outcome;
import org.openjdk.jcstress.annotations.State;
import org.openjdk.jcstress.infra.results.ZL_Result;

/**
 * Tests that a leader's task which returns as its term ends leaks no interrupt, and that the
 * candidacy still ends.
 */
@JCStressTest
@Outcome(
    id = "false, Closed",
    expect = Expect.ACCEPTABLE,
    desc = "the task and the candidacy ended cleanly")
@Outcome(expect = Expect.FORBIDDEN, desc = "a leaked interrupt, or the candidacy never ends")
@State
public class TaskAgainstRevocationTest {
  private final CallingThreads threads = new CallingThreads();
  private volatile Runnable task = () -> {};
  private volatile boolean interrupted;
  private final Candidacy candidacy =
      Elections.on(
              InMemoryStore.open(threads),
              LocksOptions.on(threads).bucket(Elections.BUCKET).random(new SplittableRandom(1)))
          .election("office")
          .runWhileLeader(
              Bytes.EMPTY,
              term -> {},
              RunPolicy.DEFAULT.whenReturned(RunPolicy.Then.CLOSE).threads(work -> task = work));

  @Actor
  public void work() {
    task.run();
    interrupted = Thread.interrupted();
  }

  @Actor
  public void end() {
    candidacy.closeAsync();
  }

  @Arbiter
  public void left(ZL_Result result) {
    result.r1 = interrupted;
    result.r2 = candidacy.state().getClass().getSimpleName();
  }
}
