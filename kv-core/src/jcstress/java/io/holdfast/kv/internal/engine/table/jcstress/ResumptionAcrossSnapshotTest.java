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
import org.openjdk.jcstress.infra.results.I_Result;

/** Tests that a watch which resumes while a snapshot is installed reports the gap. */
@JCStressTest
@Outcome(id = "1", expect = ACCEPTABLE, desc = "compaction reported")
@Outcome(id = "0", expect = FORBIDDEN, desc = "resumed past a gap without reporting it")
@State
public class ResumptionAcrossSnapshotTest {
  private final WatchFixture stage = new WatchFixture();
  private Cursor cursor;
  private boolean told;

  {
    stage.insert("a", 1);
    stage.publish(2);
  }

  @Actor
  public void install() {
    stage.install("a", 5, "b", 6);
  }

  @Actor
  public void watch() {
    cursor = stage.table.open(WatchOptions.all().from(Start.from(3)), () -> {});
    told = isLost();
  }

  @Arbiter
  public void readOn(I_Result result) {
    result.r1 = told || isLost() ? 1 : 0;
  }

  private boolean isLost() {
    return cursor.read(10, Long.MAX_VALUE) instanceof Cursor.Batch.Compacted;
  }
}
