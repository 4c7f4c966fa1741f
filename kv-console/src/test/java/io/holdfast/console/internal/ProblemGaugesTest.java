package io.holdfast.console.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.holdfast.console.internal.inspect.Problems;
import io.holdfast.kv.cluster.ClusterStatus;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(30)
class ProblemGaugesTest {
  private final SimpleMeterRegistry meters = new SimpleMeterRegistry();
  private CompletableFuture<Problems> answer = CompletableFuture.completedFuture(new Problems());
  private long seconds;
  private int checks;
  private final ProblemGauges gauges =
      new ProblemGauges(this::check, () -> TimeUnit.SECONDS.toNanos(seconds), meters);

  private CompletableFuture<Problems> check() {
    checks++;
    return answer;
  }

  @AfterEach
  void shouldRemoveItsGauges() {
    gauges.close();
    assertEquals(List.of(), meters.getMeters());
  }

  private double gauge(String kind) {
    return meters.get("holdfast.problems").tag("kind", kind).gauge().value();
  }

  private static Problems withoutLeader() {
    var problems = new Problems();
    problems.checkNodes(new ClusterStatus("c", 1, 1, List.of()));
    return problems;
  }

  @Test
  void shouldCheckOncePerScrapeAndNeverWithoutOne() {
    seconds += 3600;
    assertEquals(0, checks);
    meters.get("holdfast.problems").gauges().forEach(each -> assertEquals(0, each.value()));
    assertEquals(1, checks);

    seconds += 15;
    answer = CompletableFuture.completedFuture(withoutLeader());
    assertEquals(1, gauge("no-leader"));
    assertEquals(0, gauge("unchecked"));
    assertEquals(2, checks);
  }

  @Test
  void shouldReportAFailedOrPartialCheckAsUnchecked() {
    answer = CompletableFuture.failedFuture(new IllegalStateException("planted"));
    assertEquals(1, gauge("unchecked"));

    seconds += 15;
    var partial = withoutLeader();
    partial.skip("buckets");
    answer = CompletableFuture.completedFuture(partial);
    assertEquals(1, gauge("unchecked"));
    assertEquals(1, gauge("no-leader"));
  }

  @Test
  void shouldKeepTheLastCountsWhileACheckHangsAndMarkThemOnceTheyAreOld() {
    answer = CompletableFuture.completedFuture(withoutLeader());
    assertEquals(1, gauge("no-leader"));

    answer = new CompletableFuture<>();
    seconds += 15;
    assertEquals(0, gauge("unchecked"));
    seconds += 90;
    assertEquals(1, gauge("unchecked"));
    assertEquals(1, gauge("no-leader"));
    assertEquals(2, checks);

    answer.complete(new Problems());
    assertEquals(0, gauge("unchecked"));
    assertEquals(0, gauge("no-leader"));
  }
}
