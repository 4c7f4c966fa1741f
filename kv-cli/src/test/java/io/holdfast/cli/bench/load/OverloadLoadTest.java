package io.holdfast.cli.bench.load;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.cli.bench.jnats.NatsTarget;
import io.holdfast.node.HoldfastNode;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

@Timeout(300)
class OverloadLoadTest {
  private static final Duration SHORT = Duration.ofMillis(100);

  @Tag("extended")
  @ParameterizedTest
  @EnumSource(names = {"OVERLOAD_HOT", "OVERLOAD_SEMAPHORE", "OVERLOAD_FREE"})
  void shouldReportEveryHeadlineMetricAgainstARealServer(Workload workload) throws Exception {
    try (var node = HoldfastNode.builder().memory().listen(0).start();
        var target = NatsTarget.at(node.url().orElseThrow(), List.of());
        var load = new OverloadLoad(new Row(workload, 2, 2), target, step -> {})) {
      RoundResult result = load.round(Duration.ofMillis(400));

      assertEquals(Optional.empty(), result.firstError());
      assertEquals(0, result.figure(Metric.LEASES_LOST));
      assertTrue(result.figures().keySet().containsAll(workload.headlines()));
    }
  }

  @Test
  void shouldKeepCallingAnUnresponsiveServerUpToTheCallerLimit() throws Exception {
    var started = new AtomicInteger();
    var arrivals =
        arrivals(
            Duration.ofMinutes(1),
            granted -> {
              started.incrementAndGet();
              return new CompletableFuture<>();
            });

    while (started.get() < FakeCalls.MAX_CALLERS) {
      assertEquals(0, arrivals.openLoop(1_000, Duration.ZERO, SHORT).successful());
    }

    assertEquals(Optional.empty(), arrivals.timeToSucceed(SHORT));
    assertEquals(FakeCalls.MAX_CALLERS, started.get());
  }

  @Test
  void shouldCountOnlyCallsThatWereGrantedInTimeAndReleased() throws Exception {
    Function<Runnable, CompletableFuture<?>> prompt =
        granted -> CompletableFuture.runAsync(granted, Runnable::run);
    Function<Runnable, CompletableFuture<?>> lost =
        granted ->
            prompt
                .apply(granted)
                .thenCompose(held -> CompletableFuture.failedFuture(new IllegalStateException()));
    var minute = Duration.ofMinutes(1);

    assertTrue(arrivals(minute, prompt).timeToSucceed(minute).isPresent());
    assertEquals(Optional.empty(), arrivals(minute, lost).timeToSucceed(SHORT));
    assertEquals(Optional.empty(), arrivals(minute.negated(), prompt).timeToSucceed(SHORT));
  }

  private static Arrivals arrivals(
      Duration timeout, Function<Runnable, CompletableFuture<?>> call) {
    return new Arrivals(new FakeCalls(call), caller -> "lock", timeout);
  }

  private record FakeCalls(Function<Runnable, CompletableFuture<?>> call) implements TimedCalls {
    static final int MAX_CALLERS = 5;

    @Override
    public CompletableFuture<?> start(int caller, String lock, Duration timeout, Runnable granted) {
      return call.apply(granted);
    }

    @Override
    public int maxCallers() {
      return MAX_CALLERS;
    }
  }
}
