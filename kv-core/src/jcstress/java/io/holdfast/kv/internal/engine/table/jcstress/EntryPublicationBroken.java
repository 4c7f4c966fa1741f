package io.holdfast.kv.internal.engine.table.jcstress;

import static org.openjdk.jcstress.annotations.Expect.ACCEPTABLE;
import static org.openjdk.jcstress.annotations.Expect.FORBIDDEN;

import org.openjdk.jcstress.annotations.Actor;
import org.openjdk.jcstress.annotations.JCStressTest;
import org.openjdk.jcstress.annotations.Outcome;
import org.openjdk.jcstress.annotations.State;
import org.openjdk.jcstress.infra.results.JI_Result;

/** Publishes the revision before the entry; the gate fails unless this test fails. */
@JCStressTest
@Outcome(id = "0, 0", expect = ACCEPTABLE, desc = "read before the write")
@Outcome(id = "0, 1", expect = ACCEPTABLE, desc = "published between the two reads")
@Outcome(id = "1, 1", expect = ACCEPTABLE, desc = "read after the write")
@Outcome(id = "1, 0", expect = FORBIDDEN, desc = "a revision without its entry")
@State
public class EntryPublicationBroken {
  private final WatchFixture stage = new WatchFixture();

  @Actor
  public void write() {
    stage.publish(1);
    stage.insert("b", 2); // Widens the gap.
    stage.insert("c", 3);
    stage.insert("a", 1);
  }

  @Actor
  public void read(JI_Result result) {
    result.r1 = stage.table.lastRevision();
    result.r2 = stage.table.at(1) == null ? 0 : 1;
  }
}
