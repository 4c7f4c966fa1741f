package io.holdfast.election;

import io.holdfast.kv.Bytes;
import io.holdfast.kv.store.InMemoryStore;
import io.holdfast.locks.LocksOptions;
import io.holdfast.testkit.CallingThreads;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import org.openjdk.jcstress.annotations.Actor;
import org.openjdk.jcstress.annotations.Arbiter;
import org.openjdk.jcstress.annotations.Expect;
import org.openjdk.jcstress.annotations.JCStressTest;
import org.openjdk.jcstress.annotations.Outcome;
import org.openjdk.jcstress.annotations.State;
import org.openjdk.jcstress.infra.results.I_Result;

/** Claim: an election that is used again while its meters are being removed has meters. */
@JCStressTest
@Outcome(id = "1", expect = Expect.ACCEPTABLE, desc = "the new term is shown")
@Outcome(expect = Expect.FORBIDDEN, desc = "the meters of a current term were removed")
@State
public class MetersAgainstEvictionTest {
  private final CallingThreads threads = new CallingThreads();
  private final SimpleMeterRegistry registry = new SimpleMeterRegistry();
  private final Elections elections =
      Elections.on(InMemoryStore.open(threads), LocksOptions.on(threads).meters(registry));
  private final Leadership fifth;

  public MetersAgainstEvictionTest() {
    for (int i = 1; i < 5; i++) {
      elections.election("e" + i).campaignAsync(Bytes.EMPTY).join().resignAsync();
    }
    fifth = elections.election("e5").campaignAsync(Bytes.EMPTY).join();
  }

  @Actor
  public void evict() {
    fifth.resignAsync();
  }

  @Actor
  public void reuse() {
    elections.election("e1").campaignAsync(Bytes.EMPTY);
  }

  @Arbiter
  public void end(I_Result result) {
    var leading = registry.find("holdfast.election.leading").tag("election", "e1").longTaskTimer();
    result.r1 = leading == null ? -1 : leading.activeTasks();
  }
}
