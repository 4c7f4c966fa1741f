package io.holdfast.net.remote;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import io.holdfast.kv.Bucket;
import io.holdfast.kv.BucketConfig;
import io.holdfast.kv.WatchOptions;
import io.holdfast.testkit.Eventually;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(value = 60, unit = TimeUnit.SECONDS)
class RemoteMetersTest {
  private final SimpleMeterRegistry registry = new SimpleMeterRegistry();

  @Test
  void shouldMeterTheRequestsOfAConnection() throws Exception {
    try (var served = new RemoteFixture()) {
      var options = RemoteFixture.optionsFor(served.url()).meters(registry).build();
      try (var store = RemoteStore.connect(options)) {
        Bucket bucket = store.createBucket(BucketConfig.of("b"));
        // The call completes before the meter is updated.
        await(() -> requests("change", "answered") == 1);
        long reads = requests("read", "answered");

        bucket.put("key", "value");
        bucket.get("key");
        bucket.get("key");

        await(() -> requests("change", "answered") == 2);
        await(() -> requests("read", "answered") == reads + 2);
        assertEquals(0, requests("read", "unavailable"));
        assertEquals(1, gauge("holdfast.remote.connected"));
        assertEquals(0, gauge("holdfast.remote.inflight"));
        assertEquals(0, gauge("holdfast.remote.breaker.open"));

        var watch = bucket.watch(WatchOptions.all(), entry -> {});
        await(() -> watch.revision() == 1);
        assertEquals(1, gauge("holdfast.remote.watch.open"));
        assertEquals(0, counter("holdfast.remote.watch.resumes"));

        served.stop();
        await(() -> gauge("holdfast.remote.connected") == 0);
        served.restart();
        await(() -> counter("holdfast.remote.reconnects") == 1);
        await(() -> counter("holdfast.remote.watch.resumes") >= 1);
        assertEquals(1, gauge("holdfast.remote.connected"));
        assertEquals(0, counter("holdfast.remote.watch.resyncs"));
        watch.close();
        assertEquals(0, gauge("holdfast.remote.watch.open"));
      }
      assertNull(
          registry.find("holdfast.remote.connected").gauge(), "a closed store has no gauges");
    }
  }

  private static void await(Eventually.Condition condition) throws Exception {
    Eventually.until(Duration.ofSeconds(30), "the expected value", condition);
  }

  private long requests(String kind, String outcome) {
    return registry
        .get("holdfast.remote.request")
        .tags("connection", "test", "kind", kind, "outcome", outcome)
        .timer()
        .count();
  }

  private double gauge(String name) {
    return registry.get(name).tag("connection", "test").gauge().value();
  }

  private double counter(String name) {
    return registry.get(name).tag("connection", "test").counter().count();
  }
}
