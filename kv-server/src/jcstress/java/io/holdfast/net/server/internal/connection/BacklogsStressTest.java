package io.holdfast.net.server.internal.connection;

import java.util.concurrent.atomic.AtomicBoolean;
import org.openjdk.jcstress.annotations.Actor;
import org.openjdk.jcstress.annotations.Arbiter;
import org.openjdk.jcstress.annotations.Expect;
import org.openjdk.jcstress.annotations.JCStressTest;
import org.openjdk.jcstress.annotations.Outcome;
import org.openjdk.jcstress.annotations.State;
import org.openjdk.jcstress.infra.results.ZZ_Result;

/** Two backlogs grow at once, and only their sum exceeds the limit. */
@JCStressTest
@Outcome(id = "false, true", expect = Expect.ACCEPTABLE, desc = "only the larger is evicted")
@Outcome(expect = Expect.FORBIDDEN, desc = "the excess was missed, or the smaller is evicted")
@State
public class BacklogsStressTest {
  private final Backlogs backlogs = new Backlogs(sum -> 2 * Backlogs.CHECK_BYTES);
  private final Slow smaller = new Slow(Backlogs.CHECK_BYTES, new AtomicBoolean());
  private final Slow larger = new Slow(2 * Backlogs.CHECK_BYTES, new AtomicBoolean());

  private record Slow(long backlogBytes, AtomicBoolean evicted) implements Backlogs.Reader {
    @Override
    public void evict(long limit) {
      evicted.set(true);
    }
  }

  @Actor
  public void growSmaller() {
    backlogs.grew(smaller, smaller.backlogBytes());
  }

  @Actor
  public void growLarger() {
    backlogs.grew(larger, larger.backlogBytes());
  }

  @Arbiter
  public void result(ZZ_Result result) {
    result.r1 = smaller.evicted().get();
    result.r2 = larger.evicted().get();
  }
}
