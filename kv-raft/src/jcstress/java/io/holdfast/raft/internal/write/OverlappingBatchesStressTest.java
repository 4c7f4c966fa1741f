package io.holdfast.raft.internal.write;

import static org.openjdk.jcstress.annotations.Expect.ACCEPTABLE;
import static org.openjdk.jcstress.annotations.Expect.FORBIDDEN;

import io.holdfast.kv.internal.engine.log.Sender;
import io.holdfast.kv.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLong;
import org.openjdk.jcstress.annotations.Actor;
import org.openjdk.jcstress.annotations.Arbiter;
import org.openjdk.jcstress.annotations.JCStressTest;
import org.openjdk.jcstress.annotations.Outcome;
import org.openjdk.jcstress.annotations.State;
import org.openjdk.jcstress.infra.results.ZZ_Result;

/** A batch fails while the one that overlaps it is rejected, and their chain has a third write. */
@JCStressTest
@Outcome(id = "true, true", expect = ACCEPTABLE, desc = "nothing follows the gap, and all fail")
@Outcome(expect = FORBIDDEN, desc = "sent in the next term, or never answered")
@State
public class OverlappingBatchesStressTest {
  private final AtomicLong now = new AtomicLong();
  private final Queue<Batch> sent = new ConcurrentLinkedQueue<>();
  private final Batcher batcher =
      new Batcher(
          BatcherActors.LIMITS,
          new WaitLimit(new SteppedClock(now), Duration.ofMinutes(1)),
          null,
          false,
          () -> true,
          sent::add);
  private final Batch first;
  private final Batch second;

  public OverlappingBatchesStressTest() {
    batcher.dispatchIn(1);
    for (int i = 0; i < 10; i++) {
      batcher.submit(BatcherActors.command(1));
      Batch batch = sent.remove();
      batcher.stored(batch);
      now.addAndGet(20_000_000);
      batcher.committed(batch);
      batcher.applied(batch, BatcherActors.outcomes(batch));
    }
    Sender chain = Sender.client().newChain();
    batcher.submit(BatcherActors.command(1), 100, chain);
    first = sent.remove();
    batcher.stored(first);
    batcher.submit(BatcherActors.command(2), 100, chain);
    second = sent.remove();
    batcher.submit(BatcherActors.command(3), 100, chain);
    batcher.dispatchIn(2);
  }

  @Actor
  public void fail() {
    batcher.failed(first, () -> BatcherActors.CLOSED);
  }

  @Actor
  public void reject() {
    batcher.retry(second);
  }

  @Arbiter
  public void check(ZZ_Result result) {
    result.r1 = sent.isEmpty();
    result.r2 = batcher.waiting() == 0;
  }

  private record SteppedClock(AtomicLong now) implements Clock {
    @Override
    public long nanos() {
      return now.get();
    }

    @Override
    public Instant wallTime() {
      return Instant.EPOCH;
    }
  }
}
