package io.holdfast.config.internal.view;

import static org.openjdk.jcstress.annotations.Expect.ACCEPTABLE;
import static org.openjdk.jcstress.annotations.Expect.FORBIDDEN;

import io.holdfast.kv.internal.thread.Mailbox;
import io.holdfast.kv.time.Clock;
import java.util.function.Consumer;
import org.openjdk.jcstress.annotations.Actor;
import org.openjdk.jcstress.annotations.Arbiter;
import org.openjdk.jcstress.annotations.JCStressTest;
import org.openjdk.jcstress.annotations.Outcome;
import org.openjdk.jcstress.annotations.State;
import org.openjdk.jcstress.infra.results.I_Result;

/** Claim: an event offered during a delivery is delivered once, alone or merged. */
@JCStressTest
@Outcome(id = "7", expect = ACCEPTABLE, desc = "every event counted once")
@Outcome(expect = FORBIDDEN, desc = "an event was lost or repeated, or calls overlapped")
@State
public class ConflatingQueueTest {
  private final ConflatingQueue<Integer> queue =
      new ConflatingQueue<>(new Mailbox(Runnable::run), Clock.SYSTEM, Integer::sum);
  private int sum;
  private final Consumer<Integer> listener = this::add;

  private void add(int event) {
    sum += event;
  }

  @Actor
  public void first() {
    queue.offer(listener, 1);
  }

  @Actor
  public void second() {
    queue.offer(listener, 2);
    queue.offer(listener, 4);
  }

  @Arbiter
  public void total(I_Result result) {
    result.r1 = sum;
  }
}
