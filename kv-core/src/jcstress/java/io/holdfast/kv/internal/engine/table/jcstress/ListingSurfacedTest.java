package io.holdfast.kv.internal.engine.table.jcstress;

import static org.openjdk.jcstress.annotations.Expect.ACCEPTABLE;
import static org.openjdk.jcstress.annotations.Expect.FORBIDDEN;

import io.holdfast.kv.WatchOptions;
import io.holdfast.kv.internal.engine.table.Cursor;
import org.openjdk.jcstress.annotations.Actor;
import org.openjdk.jcstress.annotations.Arbiter;
import org.openjdk.jcstress.annotations.JCStressTest;
import org.openjdk.jcstress.annotations.Outcome;
import org.openjdk.jcstress.annotations.State;
import org.openjdk.jcstress.infra.results.II_Result;

/**
 * Tests that a listing shows a key whose newest entry is removed during the read, if an older entry
 * remains.
 */
@JCStressTest
@Outcome(id = "[12], .", expect = ACCEPTABLE, desc = "the read found the old or the new entry")
@Outcome(id = "3, .", expect = ACCEPTABLE, desc = "compaction reported")
@Outcome(expect = FORBIDDEN, desc = "a live key was skipped without a compaction report")
@State
public class ListingSurfacedTest {
  private final WatchFixture stage = new WatchFixture();
  private final Cursor cursor;

  {
    stage.insert("a", 1);
    stage.add("a", 2);
    stage.publish(2);
    stage.signal();
    cursor = stage.table.open(WatchOptions.all(), () -> {});
  }

  @Actor
  public void remove() {
    stage.remove("a", 2);
    stage.publish(2);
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

  /** The revision that is shown; 0: none, 3: history was lost. */
  private int look() {
    if (cursor.read(10, Long.MAX_VALUE) instanceof Cursor.Batch.Entries found) {
      return found.entries().isEmpty() ? 0 : (int) found.entries().get(0).revision();
    }
    return 3;
  }
}
