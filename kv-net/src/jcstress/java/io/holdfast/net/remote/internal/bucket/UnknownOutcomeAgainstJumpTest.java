package io.holdfast.net.remote.internal.bucket;

import static org.openjdk.jcstress.annotations.Expect.ACCEPTABLE;
import static org.openjdk.jcstress.annotations.Expect.FORBIDDEN;

import io.holdfast.kv.IndeterminateException;
import io.holdfast.kv.internal.MessageId;
import io.holdfast.kv.time.Clock;
import java.time.Instant;
import org.openjdk.jcstress.annotations.Actor;
import org.openjdk.jcstress.annotations.JCStressTest;
import org.openjdk.jcstress.annotations.Outcome;
import org.openjdk.jcstress.annotations.State;
import org.openjdk.jcstress.infra.results.Z_Result;

/** After a jump of the wall clock, a write starts while another ends with an unknown outcome. */
@JCStressTest
@Outcome(id = "true", expect = ACCEPTABLE, desc = "the ID is kept")
@Outcome(expect = FORBIDDEN, desc = "the earlier write could overwrite the later one")
@State
public class UnknownOutcomeAgainstJumpTest {
  private int drawn;
  private final RequestNumbers numbers =
      new RequestNumbers(new JumpingClock(), () -> "c" + ++drawn);
  private final MessageId.Request earlier = numbers.next();
  private final IndeterminateException unknown = new IndeterminateException("no answer");

  @Actor
  public void timeOut() {
    numbers.settle(earlier, unknown);
  }

  @Actor
  public void write(Z_Result result) {
    result.r1 = numbers.next().client().equals(earlier.client());
  }

  private static final class JumpingClock implements Clock {
    private long readings;

    @Override
    public long nanos() {
      return 0;
    }

    @Override
    public Instant wallTime() {
      return Instant.ofEpochSecond(3600 * readings++);
    }
  }
}
