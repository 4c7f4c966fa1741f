package io.holdfast.raft.internal.read;

import static org.openjdk.jcstress.annotations.Expect.ACCEPTABLE;
import static org.openjdk.jcstress.annotations.Expect.FORBIDDEN;

import io.holdfast.kv.time.Scheduler;
import io.holdfast.kv.time.ThreadScheduler;
import io.holdfast.raft.engine.ReadConfirmation;
import java.time.Duration;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLong;
import org.openjdk.jcstress.annotations.Actor;
import org.openjdk.jcstress.annotations.Arbiter;
import org.openjdk.jcstress.annotations.JCStressTest;
import org.openjdk.jcstress.annotations.Outcome;
import org.openjdk.jcstress.annotations.State;
import org.openjdk.jcstress.infra.results.L_Result;

/** Two overlapping rounds end at once, while the leader changes and a third read arrives. */
@JCStressTest
@Outcome(id = "12, true", expect = ACCEPTABLE, desc = "all answered, and the two in order")
@Outcome(expect = FORBIDDEN, desc = "reordered or never answered")
@State
public class OverlappingRoundsStressTest {
  private static final Scheduler UNUSED = ThreadScheduler.on("unused", Runnable::run);

  private final Queue<ReadConfirmation> attempts = new ConcurrentLinkedQueue<>();
  private final AtomicLong nanos = new AtomicLong();
  private final ReadIndexRetrier retrier =
      new ReadIndexRetrier(attempts::add, UNUSED, Duration.ofMinutes(1));
  private final ReadBarrier barrier = new ReadBarrier(() -> false, retrier, nanos::get);
  private final StringBuffer order = new StringBuffer();
  private final ReadConfirmation first;
  private final ReadConfirmation second;
  private CompletableFuture<Void> third;

  public OverlappingRoundsStressTest() {
    for (int i = 0; i < 10; i++) {
      barrier.await();
      nanos.addAndGet(20_000_000);
      attempts.remove().confirmed();
    }
    barrier.await().thenRun(() -> order.append(1));
    barrier.await().thenRun(() -> order.append(2));
    first = attempts.remove();
    second = attempts.remove();
  }

  @Actor
  public void confirmFirst() {
    first.confirmed();
    retrier.leaderChanged();
  }

  @Actor
  public void confirmSecond() {
    second.confirmed();
    third = barrier.await();
  }

  @Arbiter
  public void check(L_Result result) {
    while (!attempts.isEmpty()) {
      attempts.remove().confirmed();
    }
    result.r1 = order + ", " + third.isDone();
  }
}
