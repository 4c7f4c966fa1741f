package io.holdfast.console.internal;

import io.holdfast.console.internal.inspect.Problems;
import io.holdfast.kv.cluster.ClusterStatus;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.openjdk.jcstress.annotations.Actor;
import org.openjdk.jcstress.annotations.Arbiter;
import org.openjdk.jcstress.annotations.Expect;
import org.openjdk.jcstress.annotations.JCStressTest;
import org.openjdk.jcstress.annotations.Outcome;
import org.openjdk.jcstress.annotations.State;
import org.openjdk.jcstress.infra.results.III_Result;

/** Claim: concurrent scrapes share one check, and both report its result. */
@JCStressTest
@Outcome(id = "1, 1, 1", expect = Expect.ACCEPTABLE, desc = "one check serves both")
@Outcome(expect = Expect.FORBIDDEN, desc = "a scrape missed the problem, or started a second check")
@State
public class TwoScrapesTest {
  private final AtomicInteger checks = new AtomicInteger();
  private final MeterRegistry meters = new SimpleMeterRegistry();
  private final ProblemGauges gauges = new ProblemGauges(this::check, () -> 0, meters);
  private final Gauge noLeader = meters.get("holdfast.problems").tag("kind", "no-leader").gauge();

  private CompletableFuture<Problems> check() {
    checks.incrementAndGet();
    var problems = new Problems();
    problems.checkNodes(new ClusterStatus("c", 1, 1, List.of()));
    return CompletableFuture.completedFuture(problems);
  }

  @Actor
  public void first(III_Result result) {
    result.r1 = (int) noLeader.value();
  }

  @Actor
  public void second(III_Result result) {
    result.r2 = (int) noLeader.value();
  }

  @Arbiter
  public void count(III_Result result) {
    result.r3 = checks.get();
    gauges.close();
  }
}
