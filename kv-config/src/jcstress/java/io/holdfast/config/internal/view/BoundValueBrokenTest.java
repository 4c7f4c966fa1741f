package io.holdfast.config.internal.view;

import static org.openjdk.jcstress.annotations.Expect.ACCEPTABLE;
import static org.openjdk.jcstress.annotations.Expect.FORBIDDEN;

import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.openjdk.jcstress.annotations.Actor;
import org.openjdk.jcstress.annotations.Arbiter;
import org.openjdk.jcstress.annotations.JCStressTest;
import org.openjdk.jcstress.annotations.Outcome;
import org.openjdk.jcstress.annotations.State;
import org.openjdk.jcstress.infra.results.LL_Result;

/** Looks who listens first, and sets the value then: who came in between is not told. */
@JCStressTest
@Outcome(id = "old, new", expect = ACCEPTABLE, desc = "read before the change, and told of it")
@Outcome(id = "new, new", expect = ACCEPTABLE, desc = "read after the change, and told as well")
@Outcome(id = "new, nothing", expect = ACCEPTABLE, desc = "read after the change")
@Outcome(expect = FORBIDDEN, desc = "the change was missed")
@State
public class BoundValueBrokenTest {
  private final List<Runnable> listeners = new CopyOnWriteArrayList<>();
  private volatile String value = "old";
  private volatile String told = "nothing";

  @Actor
  public void change() {
    var hears = List.copyOf(listeners);
    // The codec runs here.
    for (int i = 0; i < 20; i++) {
      Thread.onSpinWait();
    }
    value = "new";
    hears.forEach(Runnable::run);
  }

  @Actor
  public void listen(LL_Result result) {
    listeners.add(() -> told = "new");
    result.r1 = value;
  }

  @Arbiter
  public void end(LL_Result result) {
    result.r2 = told;
  }
}
