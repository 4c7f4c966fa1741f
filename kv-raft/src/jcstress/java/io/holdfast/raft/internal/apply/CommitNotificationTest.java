package io.holdfast.raft.internal.apply;

import static org.openjdk.jcstress.annotations.Expect.ACCEPTABLE;
import static org.openjdk.jcstress.annotations.Expect.FORBIDDEN;

import io.holdfast.raft.internal.engine.Member;
import java.util.concurrent.atomic.AtomicLong;
import org.openjdk.jcstress.annotations.Actor;
import org.openjdk.jcstress.annotations.Arbiter;
import org.openjdk.jcstress.annotations.JCStressTest;
import org.openjdk.jcstress.annotations.Outcome;
import org.openjdk.jcstress.annotations.State;
import org.openjdk.jcstress.infra.results.J_Result;

/** A follower receives two entries while the leader commits them. */
@JCStressTest
@Outcome(id = "2", expect = ACCEPTABLE, desc = "the follower learned of the last commit")
@Outcome(expect = FORBIDDEN, desc = "a request or its reply was lost")
@State
public class CommitNotificationTest {
  private final CommitNotifier leader = new CommitNotifier();
  private final AtomicLong learned = new AtomicLong();

  private final CommitPoller follower =
      new CommitPoller(
          (to, request, timeout, answer) -> leader.handle(request, answer::answered),
          (from, term, index) -> learned.accumulateAndGet(index, Math::max),
          () -> true);

  public CommitNotificationTest() {
    follower.follow(new Member(1, 0), 1);
  }

  @Actor
  public void receive() {
    follower.received(new LogPosition(1, 1));
    follower.received(new LogPosition(1, 2));
  }

  @Actor
  public void commit() {
    leader.committed(new LogPosition(1, 1));
    leader.committed(new LogPosition(1, 2));
  }

  @Arbiter
  public void check(J_Result result) {
    result.r1 = learned.get();
  }
}
