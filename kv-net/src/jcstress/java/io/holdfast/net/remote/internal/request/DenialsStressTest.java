package io.holdfast.net.remote.internal.request;

import static org.openjdk.jcstress.annotations.Expect.ACCEPTABLE;
import static org.openjdk.jcstress.annotations.Expect.FORBIDDEN;

import org.openjdk.jcstress.annotations.Actor;
import org.openjdk.jcstress.annotations.Arbiter;
import org.openjdk.jcstress.annotations.JCStressTest;
import org.openjdk.jcstress.annotations.Outcome;
import org.openjdk.jcstress.annotations.State;
import org.openjdk.jcstress.infra.results.I_Result;

/** Tests that one denial does not hide another. */
@JCStressTest
@Outcome(id = "2", expect = ACCEPTABLE, desc = "both are found")
@Outcome(expect = FORBIDDEN, desc = "one is lost")
@State
public class DenialsStressTest {
  private final Denials denials = new Denials();
  private final Denials.Entry start = denials.latest();

  @Actor
  public void first() {
    denials.add("a");
  }

  @Actor
  public void second() {
    denials.add("b");
  }

  @Arbiter
  public void count(I_Result result) {
    start.forEachLater(subject -> result.r1++);
  }
}
