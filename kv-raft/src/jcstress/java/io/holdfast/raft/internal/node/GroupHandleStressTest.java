package io.holdfast.raft.internal.node;

import static org.openjdk.jcstress.annotations.Expect.ACCEPTABLE;
import static org.openjdk.jcstress.annotations.Expect.FORBIDDEN;

import io.holdfast.kv.UnavailableException;
import java.util.concurrent.atomic.AtomicInteger;
import org.openjdk.jcstress.annotations.Actor;
import org.openjdk.jcstress.annotations.Arbiter;
import org.openjdk.jcstress.annotations.JCStressTest;
import org.openjdk.jcstress.annotations.Outcome;
import org.openjdk.jcstress.annotations.State;
import org.openjdk.jcstress.infra.results.II_Result;

/** Tests that a node which stops while it joins closes its group once. */
@JCStressTest
@Outcome(id = "1, 0", expect = ACCEPTABLE, desc = "joined, and left")
@Outcome(
    id = "1, 1",
    expect = ACCEPTABLE,
    desc = "closed while opening, and the opener is notified")
@Outcome(expect = FORBIDDEN, desc = "a node that has stopped stays in its group")
@State
public class GroupHandleStressTest {
  private static final UnavailableException STOPPED = new UnavailableException("stopped");

  private final GroupHandle<AtomicInteger> seat = new GroupHandle<>(AtomicInteger::incrementAndGet);
  private final AtomicInteger closed = new AtomicInteger();
  private int refused;

  @Actor
  public void join() {
    try {
      seat.set(closed);
    } catch (UnavailableException stopped) {
      refused = 1;
    }
  }

  @Actor
  public void stop() {
    seat.stop(STOPPED);
    seat.closeGroup();
  }

  @Arbiter
  public void check(II_Result result) {
    result.r1 = closed.get();
    result.r2 = refused;
  }
}
