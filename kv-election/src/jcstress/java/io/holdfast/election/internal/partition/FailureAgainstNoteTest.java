package io.holdfast.election.internal.partition;

import io.holdfast.locks.LocksOptions;
import io.holdfast.testkit.simulation.VirtualScheduler;
import java.io.IOException;
import java.time.Duration;
import org.openjdk.jcstress.annotations.Actor;
import org.openjdk.jcstress.annotations.Arbiter;
import org.openjdk.jcstress.annotations.Expect;
import org.openjdk.jcstress.annotations.JCStressTest;
import org.openjdk.jcstress.annotations.Outcome;
import org.openjdk.jcstress.annotations.State;
import org.openjdk.jcstress.infra.results.ZZ_Result;

/** Claim: of two failures at once, only the first is noted, so the note is written once. */
@JCStressTest
@Outcome(id = "true, true", expect = Expect.ACCEPTABLE, desc = "both threads see the same note")
@Outcome(expect = Expect.FORBIDDEN, desc = "a note is missing or was replaced")
@State
public class FailureAgainstNoteTest {
  private final VirtualScheduler time = new VirtualScheduler(1);
  private final Outcomes outcomes = new Outcomes(LocksOptions.on(time));
  private Notes.Note first;
  private Notes.Note second;

  public FailureAgainstNoteTest() {
    time.advance(Duration.ofMinutes(1));
  }

  private Notes.Note fail(String message) {
    outcomes.failed(new IOException(message));
    return outcomes.notes(true).get(0);
  }

  @Actor
  public void first() {
    first = fail("first");
  }

  @Actor
  public void second() {
    second = fail("second");
  }

  @Arbiter
  public void end(ZZ_Result result) {
    result.r1 = first.kind() == Notes.Kind.ALL_FAILING;
    result.r2 = first.equals(second);
  }
}
