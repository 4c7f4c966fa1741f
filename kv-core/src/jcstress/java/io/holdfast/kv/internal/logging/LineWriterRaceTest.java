package io.holdfast.kv.internal.logging;

import static org.openjdk.jcstress.annotations.Expect.ACCEPTABLE;
import static org.openjdk.jcstress.annotations.Expect.FORBIDDEN;

import java.time.Duration;
import org.openjdk.jcstress.annotations.Actor;
import org.openjdk.jcstress.annotations.Arbiter;
import org.openjdk.jcstress.annotations.JCStressTest;
import org.openjdk.jcstress.annotations.Outcome;
import org.openjdk.jcstress.annotations.State;
import org.openjdk.jcstress.infra.results.II_Result;

/** Two lines race for the only place in the queue, while the writer's thread starts and ends. */
@JCStressTest
@Outcome(id = "2, 0", expect = ACCEPTABLE, desc = "both are written")
@Outcome(id = "1, 1", expect = ACCEPTABLE, desc = "one is written, and the other is counted")
@Outcome(expect = FORBIDDEN, desc = "a line is lost without a count, or written twice")
@State
public class LineWriterRaceTest {
  private int written;
  private int dropped;
  private final LineWriter writer =
      new LineWriter("race", 1, Duration.ofSeconds(10), lines -> dropped += (int) lines);

  @Actor
  public void user() {
    writer.retain();
    writer.submit(() -> written++, 1);
    writer.release();
  }

  @Actor
  public void other() {
    writer.submit(() -> written++, 1);
  }

  @Arbiter
  public void count(II_Result result) {
    writer.flush();
    writer.reportDropped();
    result.r1 = written;
    result.r2 = dropped;
  }
}
