package io.holdfast.kv.time;

import static org.openjdk.jcstress.annotations.Expect.ACCEPTABLE;
import static org.openjdk.jcstress.annotations.Expect.FORBIDDEN;

import io.holdfast.kv.internal.thread.Mailbox;
import org.openjdk.jcstress.annotations.Actor;
import org.openjdk.jcstress.annotations.Arbiter;
import org.openjdk.jcstress.annotations.JCStressTest;
import org.openjdk.jcstress.annotations.Outcome;
import org.openjdk.jcstress.annotations.State;
import org.openjdk.jcstress.infra.results.I_Result;

/**
 * Claim: an urgent task that takes over a dispatched {@link Mailbox} neither overlaps with the
 * dispatched thread nor leaves a task behind. The arbiter submits nothing, which would run one.
 */
@JCStressTest
@Outcome(id = "4", expect = ACCEPTABLE, desc = "every task ran, one after the other")
@Outcome(expect = FORBIDDEN, desc = "a task was left behind, or two overlapped")
@State
public class MailboxTakeoverTest {
  private final Mailbox mailbox = new Mailbox(Runnable::run);
  private int ran;

  @Actor
  public void ordinary() {
    mailbox.execute(() -> ran++);
    mailbox.execute(() -> ran++);
  }

  @Actor
  public void urgent() {
    mailbox.runUrgent(() -> ran++);
    mailbox.executeUrgent(() -> ran++);
  }

  @Arbiter
  public void read(I_Result result) {
    result.r1 = ran;
  }
}
