package io.holdfast.election;

import static org.openjdk.jcstress.annotations.Expect.ACCEPTABLE;
import static org.openjdk.jcstress.annotations.Expect.FORBIDDEN;

import io.holdfast.kv.Bytes;
import io.holdfast.kv.KeyValueStore;
import io.holdfast.kv.store.InMemoryStore;
import io.holdfast.locks.LocksOptions;
import io.holdfast.simulation.support.CallingThreads;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import org.openjdk.jcstress.annotations.Actor;
import org.openjdk.jcstress.annotations.Arbiter;
import org.openjdk.jcstress.annotations.JCStressTest;
import org.openjdk.jcstress.annotations.Outcome;
import org.openjdk.jcstress.annotations.State;
import org.openjdk.jcstress.infra.results.LLLL_Result;

/**
 * Claim: of two clients that campaign at once, exactly one is elected. When it resigns, the other
 * succeeds it with a greater epoch.
 */
@JCStressTest
@Outcome(id = "true, false, a, true", expect = ACCEPTABLE, desc = "the first won")
@Outcome(id = "false, true, b, true", expect = ACCEPTABLE, desc = "the second won")
@Outcome(expect = FORBIDDEN, desc = "two leaders, none, or no successor")
@State
public class ElectionTwoCampaignsTest {
  private final CallingThreads threads = new CallingThreads();
  private final KeyValueStore store = InMemoryStore.open(threads);
  private final Election a = client(1);
  private final Election b = client(2);
  private CompletableFuture<Leadership> first;
  private CompletableFuture<Leadership> second;

  private Election client(long seed) {
    var options =
        LocksOptions.on(threads).bucket(Elections.BUCKET).random(new SplittableRandom(seed));
    return Elections.on(store, options).election("e");
  }

  @Actor
  public void first() {
    first = a.campaignAsync(Bytes.utf8("a"));
  }

  @Actor
  public void second() {
    second = b.campaignAsync(Bytes.utf8("b"));
  }

  @Arbiter
  public void leaders(LLLL_Result result) {
    result.r1 = first.isDone();
    result.r2 = second.isDone();
    result.r3 = a.leaderAsync().join().map(leader -> leader.value().utf8()).orElse("none");
    var winner = first.isDone() ? first : second;
    var loser = first.isDone() ? second : first;
    winner.thenAccept(Leadership::resignAsync);
    result.r4 = loser.isDone() && loser.join().epoch().isAfter(winner.join().epoch());
  }
}
