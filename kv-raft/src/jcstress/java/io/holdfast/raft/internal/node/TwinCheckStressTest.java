package io.holdfast.raft.internal.node;

import static org.openjdk.jcstress.annotations.Expect.ACCEPTABLE;
import static org.openjdk.jcstress.annotations.Expect.FORBIDDEN;

import io.holdfast.kv.time.Clock;
import io.holdfast.raft.internal.cluster.ClusterNode;
import io.holdfast.raft.internal.cluster.Roster;
import io.holdfast.raft.internal.engine.Member;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.openjdk.jcstress.annotations.Actor;
import org.openjdk.jcstress.annotations.Arbiter;
import org.openjdk.jcstress.annotations.JCStressTest;
import org.openjdk.jcstress.annotations.Outcome;
import org.openjdk.jcstress.annotations.State;
import org.openjdk.jcstress.infra.results.I_Result;

/** Tests that a twin which two threads find at once is reported once. */
@JCStressTest
@Outcome(id = "1", expect = ACCEPTABLE, desc = "one report")
@Outcome(expect = FORBIDDEN, desc = "none, or two")
@State
public class TwinCheckStressTest {
  private final AtomicInteger reports = new AtomicInteger();
  private final TwinCheck twins =
      new TwinCheck(
          at("here").require("n1"),
          new ReadyNode(),
          Clock.SYSTEM,
          text -> reports.incrementAndGet());

  public TwinCheckStressTest() {
    twins.poll();
  }

  @Actor
  public void first() {
    twins.changed(at("here"), at("there"));
  }

  @Actor
  public void second() {
    twins.changed(at("here"), at("there"));
  }

  @Arbiter
  public void check(I_Result result) {
    result.r1 = reports.get();
  }

  private static Roster at(String host) {
    return new Roster(1, 2, List.of(new ClusterNode("n1", new Member(1, 0), host, 1, 0)));
  }

  private static final class ReadyNode implements TwinCheck.Node {
    @Override
    public Roster roster() {
      return at("here");
    }

    @Override
    public String clusterId() {
      return "";
    }

    @Override
    public boolean isReady() {
      return true;
    }

    @Override
    public boolean reaches(ClusterNode peer) {
      return true;
    }

    @Override
    public CompletableFuture<Void> readBarrier() {
      return CompletableFuture.allOf();
    }

    @Override
    public CompletableFuture<String> inquire(ClusterNode node) {
      return CompletableFuture.completedFuture("");
    }
  }
}
