package io.holdfast.kv.internal.engine.table.jcstress;

import static org.openjdk.jcstress.annotations.Expect.ACCEPTABLE;
import static org.openjdk.jcstress.annotations.Expect.FORBIDDEN;

import io.holdfast.kv.WatchOptions;
import io.holdfast.kv.WatchOptions.Start;
import io.holdfast.kv.internal.engine.table.Cursor;
import org.openjdk.jcstress.annotations.Actor;
import org.openjdk.jcstress.annotations.Arbiter;
import org.openjdk.jcstress.annotations.JCStressTest;
import org.openjdk.jcstress.annotations.Outcome;
import org.openjdk.jcstress.annotations.State;
import org.openjdk.jcstress.infra.results.II_Result;

/** Tests that a resumed watch either reads an entry or reports its loss. */
@JCStressTest
@Outcome(id = "1, .", expect = ACCEPTABLE, desc = "the read found it")
@Outcome(id = "2, .", expect = ACCEPTABLE, desc = "this read reported compaction")
@Outcome(id = "0, 2", expect = ACCEPTABLE, desc = "the next read reported compaction")
@Outcome(expect = FORBIDDEN, desc = "an entry was skipped without a compaction report")
@State
public class LossWhileReadingTest {
  private final WatchFixture stage = new WatchFixture();
  private final Cursor cursor;

  {
    stage.insert("a", 1);
    stage.publish(1);
    stage.signal();
    cursor = stage.table.open(WatchOptions.all().from(Start.from(1)), () -> {});
  }

  @Actor
  public void remove() {
    stage.remove("a", 1);
    stage.publish(1);
    stage.signal();
  }

  @Actor
  public void read(II_Result result) {
    result.r1 = look();
  }

  @Arbiter
  public void readOn(II_Result result) {
    result.r2 = look();
  }

  /** How many entries there are; 2: history was lost. */
  private int look() {
    return cursor.read(10, Long.MAX_VALUE) instanceof Cursor.Batch.Entries found
        ? found.entries().size()
        : 2;
  }
}
