package io.holdfast.locks;

import io.holdfast.kv.store.InMemoryStore;
import io.holdfast.locks.internal.client.LockClient;
import io.holdfast.simulation.support.CallingThreads;
import java.util.SplittableRandom;
import org.openjdk.jcstress.annotations.Actor;
import org.openjdk.jcstress.annotations.Expect;
import org.openjdk.jcstress.annotations.JCStressTest;
import org.openjdk.jcstress.annotations.Outcome;
import org.openjdk.jcstress.annotations.State;
import org.openjdk.jcstress.infra.results.ZZ_Result;

/**
 * Tests that one of two threads gets a thread-owned lock, and that each sees only its own holds.
 */
@JCStressTest
@Outcome(
    id = {"true, false", "false, true"},
    expect = Expect.ACCEPTABLE,
    desc = "one owns it")
@Outcome(expect = Expect.FORBIDDEN, desc = "two owners or none, or a thread sees the wrong owner")
@State
public class TwoThreadsLockTest {
  private final CallingThreads threads = new CallingThreads();
  private final LockClient client =
      new LockClient(
          InMemoryStore.open(threads),
          LocksOptions.on(threads).random(new SplittableRandom(1)),
          () -> {});

  @Actor
  public void first(ZZ_Result result) {
    result.r1 = locked();
  }

  @Actor
  public void second(ZZ_Result result) {
    result.r2 = locked();
  }

  private boolean locked() {
    var lock = client.mutex("a").asLock();
    boolean taken = lock.tryLock();
    if (taken != lock.isHeldByCurrentThread()) {
      throw new IllegalStateException("taken: " + taken + ", but the table says otherwise");
    }
    return taken;
  }
}
