package io.holdfast.cli.bench.load;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.cli.bench.jnats.NatsTarget;
import io.holdfast.cli.bench.machine.ProcessUsage;
import io.holdfast.cli.bench.target.QueueClient;
import io.holdfast.node.HoldfastNode;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

@Timeout(300)
class QueueLoadTest {
  private static final Duration TIMEOUT = Duration.ofMinutes(2);

  @ParameterizedTest
  @EnumSource(names = {"QUEUE_MUTEX", "QUEUE_SEMAPHORE", "QUEUE_READERS"})
  @Tag("extended")
  void shouldServeEveryWaiterOnARealServer(Workload workload) throws Exception {
    try (var node = HoldfastNode.builder().memory().listen(0).start();
        var target = NatsTarget.at(node.url().orElseThrow(), List.of());
        var load = new QueueLoad(new Row(workload, 12, 3), target, TIMEOUT, step -> {})) {
      RoundResult result = load.round(Duration.ZERO);

      assertEquals(Optional.empty(), result.firstError());
      assertEquals(12, result.figure(Metric.SERVED));
      assertEquals(0, result.figure(Metric.LEASES_LOST));
      assertEquals(0, result.figure(Metric.CONNECTIONS_DROPPED));
      assertEquals(
          ProcessUsage.bytesOfThisProcess().isPresent(),
          result.figures().containsKey(Metric.BYTES_RATIO));
      assertFalse(
          result.figures().containsKey(Metric.CPU_RATIO), "the server's process is unknown");
    }
  }

  @Test
  void shouldTimeOutWhenNoWaiterIsGrantedTheLock() throws Exception {
    var result = run(granted -> new CompletableFuture<>(), Duration.ofMillis(50));

    assertEquals(0, result.served());
    assertTrue(result.error().orElseThrow().contains("raise --queue-timeout"));
  }

  @Test
  void shouldNotCountRefusedWaitersAsServed() throws Exception {
    var result = run(granted -> CompletableFuture.failedFuture(new IOException("full")), TIMEOUT);

    assertEquals(0, result.served());
    assertEquals(Optional.of("full"), result.error());
  }

  @Test
  void shouldReportAnErrorWhenAHeldLockIsGrantedAgain() throws Exception {
    var result = run(granted -> CompletableFuture.runAsync(granted, Runnable::run), TIMEOUT);

    assertTrue(result.error().orElseThrow().contains("before the holder released"));
  }

  private static QueueRun.Result run(
      Function<Runnable, CompletableFuture<?>> waiter, Duration timeout)
      throws InterruptedException {
    return new QueueRun(List.of(new FakeClient(waiter)), 3, timeout, step -> {}).run();
  }

  private record FakeClient(Function<Runnable, CompletableFuture<?>> waiter)
      implements QueueClient {
    @Override
    public AutoCloseable block(String name, Duration timeout) {
      return () -> {};
    }

    @Override
    public CompletableFuture<?> enqueue(String name, Duration timeout, Runnable granted) {
      return waiter.apply(granted);
    }

    @Override
    public boolean hasWaiters(String name, int count) {
      return true;
    }

    @Override
    public long leasesLost() {
      return 0;
    }

    @Override
    public OptionalLong connectionsDropped() {
      return OptionalLong.empty();
    }

    @Override
    public void close() {}
  }
}
