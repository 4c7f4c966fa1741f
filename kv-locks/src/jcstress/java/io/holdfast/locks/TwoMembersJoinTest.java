package io.holdfast.locks;

import io.holdfast.kv.Bytes;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.openjdk.jcstress.annotations.Actor;
import org.openjdk.jcstress.annotations.Arbiter;
import org.openjdk.jcstress.annotations.Expect;
import org.openjdk.jcstress.annotations.JCStressTest;
import org.openjdk.jcstress.annotations.Outcome;
import org.openjdk.jcstress.annotations.State;
import org.openjdk.jcstress.infra.results.LLL_Result;

/** Of two members that join and then list the group, at least one sees the other. */
@JCStressTest
@Outcome(
    id = {"1, 2, 2", "2, 1, 2", "2, 2, 2"},
    expect = Expect.ACCEPTABLE,
    desc = "the observer saw each join once")
@Outcome(expect = Expect.FORBIDDEN, desc = "a member is missing or was reported twice")
@State
public class TwoMembersJoinTest {
  private final LeaseFixture fixture = new LeaseFixture();
  private final Group first = fixture.client(1).group("g");
  private final Group second = fixture.client(2).group("g");
  private final AtomicInteger observed = new AtomicInteger();
  private volatile CompletableFuture<List<Group.Member>> seenByFirst;
  private volatile CompletableFuture<List<Group.Member>> seenBySecond;

  public TwoMembersJoinTest() {
    first.observe(
        new Group.Observer() {
          @Override
          public void onJoin(Group.Member member) {
            observed.incrementAndGet();
          }

          @Override
          public void onLeave(Group.Member member) {
            observed.addAndGet(100);
          }
        });
  }

  @Actor
  public void joinFirst() {
    seenByFirst = first.joinAsync(Bytes.EMPTY).thenCompose(joined -> first.membersAsync());
  }

  @Actor
  public void joinSecond() {
    seenBySecond = second.joinAsync(Bytes.EMPTY).thenCompose(joined -> second.membersAsync());
  }

  @Arbiter
  public void outcome(LLL_Result result) {
    result.r1 = seenByFirst.getNow(List.of()).size();
    result.r2 = seenBySecond.getNow(List.of()).size();
    result.r3 = observed.get();
  }
}
