package io.holdfast.kv.internal.engine.table.jcstress;

import static org.openjdk.jcstress.annotations.Expect.ACCEPTABLE;
import static org.openjdk.jcstress.annotations.Expect.FORBIDDEN;

import io.holdfast.kv.WatchOptions;
import io.holdfast.kv.internal.engine.table.Cursor;
import java.util.concurrent.atomic.AtomicInteger;
import org.openjdk.jcstress.annotations.Actor;
import org.openjdk.jcstress.annotations.Arbiter;
import org.openjdk.jcstress.annotations.JCStressTest;
import org.openjdk.jcstress.annotations.Outcome;
import org.openjdk.jcstress.annotations.State;
import org.openjdk.jcstress.infra.results.II_Result;

/** Tests that a cursor which closes during a write is notified at most once. */
@JCStressTest
@Outcome(id = "0, 0", expect = ACCEPTABLE, desc = "closed first")
@Outcome(id = "1, 1", expect = ACCEPTABLE, desc = "notified first")
@Outcome(expect = FORBIDDEN, desc = "notified after the close, or twice")
@State
public class CursorCloseTest {
  private final WatchFixture stage = new WatchFixture();
  private final AtomicInteger told = new AtomicInteger();
  private final Cursor cursor = stage.table.open(WatchOptions.key("a"), told::incrementAndGet);

  {
    cursor.read(10, Long.MAX_VALUE);
  }

  @Actor
  public void write() {
    stage.insert("a", 1);
    stage.publish(1);
    stage.signal();
  }

  @Actor
  public void close() {
    cursor.close();
  }

  @Arbiter
  public void later(II_Result result) {
    result.r1 = told.get();
    stage.insert("a", 2);
    stage.publish(2);
    stage.signal();
    result.r2 = told.get();
  }
}
