package io.holdfast.raft.internal.read;

import static org.openjdk.jcstress.annotations.Expect.ACCEPTABLE;
import static org.openjdk.jcstress.annotations.Expect.FORBIDDEN;

import io.holdfast.kv.UnavailableException;
import io.holdfast.raft.internal.engine.ReadConfirmation;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.openjdk.jcstress.annotations.Actor;
import org.openjdk.jcstress.annotations.Arbiter;
import org.openjdk.jcstress.annotations.JCStressTest;
import org.openjdk.jcstress.annotations.Outcome;
import org.openjdk.jcstress.annotations.State;
import org.openjdk.jcstress.infra.results.ZZZ_Result;

/** Tests that each read completes while the store closes, and that a later one is refused. */
@JCStressTest
@Outcome(id = "true, true, true", expect = ACCEPTABLE, desc = "answered, and none after the end")
@Outcome(expect = FORBIDDEN, desc = "never answered, or passed after the end")
@State
public class ReadBarrierCloseTest {
  private final List<ReadConfirmation> rounds = new CopyOnWriteArrayList<>();
  private final ReadBarrier asking = new ReadBarrier(() -> false, rounds::add);
  private final ReadBarrier alone = new ReadBarrier(() -> true, rounds::add);
  private volatile boolean ended;
  private volatile CompletableFuture<Void> first;
  private volatile CompletableFuture<Void> second;
  private volatile boolean passedAfterEnd;

  @Actor
  public void read() {
    boolean after = ended;
    passedAfterEnd = after && !alone.await().isCompletedExceptionally();
    second = asking.await();
  }

  @Actor
  public void end() {
    first = asking.await();
    var cause = new UnavailableException("closed");
    asking.close(cause);
    alone.close(cause);
    ended = true;
  }

  @Arbiter
  public void check(ZZZ_Result result) {
    // Rounds that have started end by themselves, and each may be followed by another.
    for (int i = 0; i < rounds.size(); i++) {
      rounds.get(i).confirmed();
    }
    result.r1 = first.isDone();
    result.r2 = second.isDone();
    result.r3 = !passedAfterEnd;
  }
}
