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

/** Signals before it publishes; the gate fails unless this test fails. */
@JCStressTest
@Outcome(id = "1, 0", expect = ACCEPTABLE, desc = "the first read found it")
@Outcome(id = "0, 1", expect = ACCEPTABLE, desc = "notified of the entry")
@Outcome(id = "0, 0", expect = FORBIDDEN, desc = "lost wake-up")
@Outcome(id = "1, 1", expect = FORBIDDEN, desc = "notified of an entry that was already read")
@State
public class WatchRegistrationBroken {
  private final WatchFixture stage = new WatchFixture();
  private final AtomicInteger told = new AtomicInteger();
  private int read;

  @Actor
  public void write() {
    stage.insert("a", 1);
    stage.signal();
    stage.publish(1);
  }

  @Actor
  public void watch() {
    Cursor cursor = stage.table.open(WatchOptions.key("a"), told::incrementAndGet);
    if (cursor.read(10, Long.MAX_VALUE) instanceof Cursor.Batch.Entries entries) {
      read = entries.entries().size();
    }
  }

  @Arbiter
  public void sum(II_Result result) {
    result.r1 = read;
    result.r2 = told.get();
  }
}
