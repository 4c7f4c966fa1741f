package io.holdfast.raft.internal.storage;

import static org.openjdk.jcstress.annotations.Expect.ACCEPTABLE;
import static org.openjdk.jcstress.annotations.Expect.FORBIDDEN;

import org.openjdk.jcstress.annotations.Actor;
import org.openjdk.jcstress.annotations.JCStressTest;
import org.openjdk.jcstress.annotations.Outcome;
import org.openjdk.jcstress.annotations.State;
import org.openjdk.jcstress.infra.results.ZZ_Result;

/** Tests that a write while the log keeper goes idle is seen by it, or wakes it. */
@JCStressTest
@Outcome(id = "true, true", expect = ACCEPTABLE, desc = "parks, and is woken")
@Outcome(id = "false, false", expect = ACCEPTABLE, desc = "sees the write and continues")
@Outcome(id = "true, false", expect = ACCEPTABLE, desc = "continues, with a spurious wake-up")
@Outcome(id = "false, true", expect = FORBIDDEN, desc = "lost wake-up")
@State
public class WriteCountTest {
  private final WriteCount writes = new WriteCount();

  @Actor
  public void write(ZZ_Result result) {
    result.r1 = writes.count();
  }

  @Actor
  public void keep(ZZ_Result result) {
    result.r2 = writes.prepareToPark(0);
  }
}
