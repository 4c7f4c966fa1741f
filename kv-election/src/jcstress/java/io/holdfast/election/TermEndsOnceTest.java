package io.holdfast.election;

import io.holdfast.kv.Bytes;
import io.holdfast.kv.store.InMemoryStore;
import io.holdfast.locks.LocksOptions;
import io.holdfast.simulation.support.CallingThreads;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicInteger;
import org.openjdk.jcstress.annotations.Actor;
import org.openjdk.jcstress.annotations.Arbiter;
import org.openjdk.jcstress.annotations.Expect;
import org.openjdk.jcstress.annotations.JCStressTest;
import org.openjdk.jcstress.annotations.Outcome;
import org.openjdk.jcstress.annotations.State;
import org.openjdk.jcstress.infra.results.IL_Result;

/**
 * Tests that a term which two threads end at once, by resigning and by pausing, is revoked once.
 */
@JCStressTest
@Outcome(id = "1, Paused", expect = Expect.ACCEPTABLE, desc = "revoked once, and paused")
@Outcome(expect = Expect.FORBIDDEN, desc = "revoked twice or never, or not paused")
@State
public class TermEndsOnceTest {
  private final CallingThreads threads = new CallingThreads();
  private final AtomicInteger revoked = new AtomicInteger();
  private final Candidacy candidacy =
      Elections.on(
              InMemoryStore.open(threads),
              LocksOptions.on(threads).bucket(Elections.BUCKET).random(new SplittableRandom(1)))
          .election("office")
          .startCandidacy(
              Bytes.EMPTY,
              new TermListener() {
                @Override
                public void onElected(Leadership term) {}

                @Override
                public void onRevoked(Leadership term, Revocation reason) {
                  revoked.incrementAndGet();
                }
              });
  private final Leadership term = candidacy.term().orElseThrow();

  @Actor
  public void resign() {
    term.resignAsync();
  }

  @Actor
  public void pause() {
    candidacy.pauseAsync();
  }

  @Arbiter
  public void end(IL_Result result) {
    result.r1 = revoked.get();
    result.r2 = candidacy.state().getClass().getSimpleName();
  }
}
