package io.holdfast.net.server.internal.jetstream.consumer;

import static org.openjdk.jcstress.annotations.Expect.ACCEPTABLE;
import static org.openjdk.jcstress.annotations.Expect.FORBIDDEN;

import org.openjdk.jcstress.annotations.Actor;
import org.openjdk.jcstress.annotations.JCStressTest;
import org.openjdk.jcstress.annotations.Outcome;
import org.openjdk.jcstress.annotations.State;
import org.openjdk.jcstress.infra.results.ZZ_Result;

/**
 * Tests that a change which is recorded during a check is found by that check, or schedules
 * another.
 */
@JCStressTest
@Outcome(id = "false, true", expect = ACCEPTABLE, desc = "found by the current scan")
@Outcome(id = "true, false", expect = ACCEPTABLE, desc = "another scan is scheduled")
@Outcome(id = "true, true", expect = ACCEPTABLE, desc = "found, and a redundant scan is scheduled")
@Outcome(expect = FORBIDDEN, desc = "missed, and no scan is scheduled")
@State
public class ConsumerChangesRaceTest {
  private final ConsumerChanges<String> changes = new ConsumerChanges<>();

  /** Something that asked for the look. */
  public ConsumerChangesRaceTest() {
    changes.progressed("other");
  }

  @Actor
  public void note(ZZ_Result result) {
    result.r1 = changes.ended("one");
  }

  @Actor
  public void look(ZZ_Result result) {
    result.r2 = changes.drain().ended().contains("one");
  }
}
