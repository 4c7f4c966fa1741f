package io.holdfast.net.remote.internal.request;

import static org.openjdk.jcstress.annotations.Expect.ACCEPTABLE;
import static org.openjdk.jcstress.annotations.Expect.FORBIDDEN;

import io.holdfast.simulation.support.CallingThreads;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.openjdk.jcstress.annotations.Actor;
import org.openjdk.jcstress.annotations.Arbiter;
import org.openjdk.jcstress.annotations.JCStressTest;
import org.openjdk.jcstress.annotations.Outcome;
import org.openjdk.jcstress.annotations.State;
import org.openjdk.jcstress.infra.results.L_Result;

/** Claim: calls that are made while {@link HeldCalls} opens all start, once and in their order. */
@JCStressTest
@Outcome(id = "first second", expect = ACCEPTABLE, desc = "both started in order")
@Outcome(expect = FORBIDDEN, desc = "a call is left behind, or has overtaken")
@State
public class HeldCallsStressTest {
  private final Queue<String> started = new ConcurrentLinkedQueue<>();
  private volatile boolean mustWait = true;
  private final HeldCalls held = new HeldCalls(() -> mustWait, new CallingThreads(), Runnable::run);

  @Actor
  public void call() {
    start("first");
    start("second");
  }

  private void start(String name) {
    if (held.isOpen()) {
      started.add(name);
    } else {
      held.hold(() -> started.add(name), Long.MAX_VALUE / 2);
    }
  }

  @Actor
  public void open() {
    mustWait = false;
    held.release();
  }

  @Arbiter
  public void end(L_Result result) {
    result.r1 = String.join(" ", started);
  }
}
