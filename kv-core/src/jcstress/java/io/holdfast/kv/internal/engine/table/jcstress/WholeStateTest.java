package io.holdfast.kv.internal.engine.table.jcstress;

import static org.openjdk.jcstress.annotations.Expect.ACCEPTABLE;
import static org.openjdk.jcstress.annotations.Expect.FORBIDDEN;

import io.holdfast.kv.Entry;
import io.holdfast.kv.WatchOptions;
import io.holdfast.kv.internal.engine.table.Cursor;
import org.openjdk.jcstress.annotations.Actor;
import org.openjdk.jcstress.annotations.JCStressTest;
import org.openjdk.jcstress.annotations.Outcome;
import org.openjdk.jcstress.annotations.State;
import org.openjdk.jcstress.infra.results.III_Result;

/** Tests that a cursor which has caught up has read both keys of a transaction or neither. */
@JCStressTest
@Outcome(id = "1, 2, 0", expect = ACCEPTABLE, desc = "all of the first transaction")
@Outcome(id = "3, 4, 0", expect = ACCEPTABLE, desc = "all of the second transaction")
@Outcome(id = "., ., [12]", expect = ACCEPTABLE, desc = "more entries are reported as pending")
@Outcome(expect = FORBIDDEN, desc = "a partial transaction reported as a complete state")
@State
public class WholeStateTest {
  private final WatchFixture stage = new WatchFixture();

  {
    stage.insert("a", 1);
    stage.insert("b", 2);
    stage.publish(2);
  }

  @Actor
  public void write() {
    stage.overwrite("a", 3);
    stage.overwrite("b", 4);
    stage.publish(4);
  }

  @Actor
  public void read(III_Result result) {
    try (Cursor cursor = stage.table.open(WatchOptions.all(), () -> {})) {
      if (cursor.read(10, Long.MAX_VALUE) instanceof Cursor.Batch.Entries found) {
        for (Entry entry : found.entries()) {
          if (entry.key().equals("a")) {
            result.r1 = (int) entry.revision();
          } else {
            result.r2 = (int) entry.revision();
          }
        }
        result.r3 = (int) found.pending();
      }
    }
  }
}
