package io.holdfast.net.remote;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.kv.Bytes;
import io.holdfast.net.remote.RemoteOptions.BreakerOptions;
import io.holdfast.net.remote.internal.connection.Transport;
import io.holdfast.net.remote.internal.request.Call;
import io.holdfast.net.remote.internal.request.Call.Effect;
import io.holdfast.net.remote.internal.request.Call.Lane;
import io.holdfast.net.remote.internal.request.RemoteListener;
import io.holdfast.net.remote.internal.request.Requester;
import io.holdfast.testkit.simulation.VirtualScheduler;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class RequestMetersTest {
  private final SimpleMeterRegistry registry = new SimpleMeterRegistry();

  @Test
  void shouldTagOutcomesAndCountRetries() {
    var scheduler = new VirtualScheduler(1);
    var link = new FakeTransport();
    RemoteOptions metered =
        RemoteOptions.to("nats://fake:4222")
            .connectionName("test")
            .requestTimeout(Duration.ofSeconds(5))
            .attemptTimeout(Duration.ofSeconds(1))
            .maxInFlight(2)
            .breaker(new BreakerOptions(4, 50, Duration.ofSeconds(2)))
            .meters(registry)
            .build();
    var requester = new Requester(link, scheduler, metered, RemoteListener.of(metered));
    var message = new Transport.Outgoing("subject", Bytes.EMPTY);
    var read = new Call("read it", Lane.NORMAL, Effect.READ, left -> message);
    var write = new Call("write it", Lane.NORMAL, Effect.IDEMPOTENT, left -> message);

    requester.send(read);
    scheduler.advance(Duration.ofMillis(1100));
    link.answer(1, "{}");
    scheduler.advance(Duration.ofMillis(1));
    assertEquals(1, requests("read", "answered"));
    assertEquals(1, counter("holdfast.remote.retries"));
    assertTrue(seconds("read", "answered") >= 1.1);

    requester.send(read);
    requester.send(write);
    requester.send(write);
    assertEquals(1, requests("change", "overloaded"));
    assertEquals(2, requester.inFlight());
    scheduler.advance(Duration.ofSeconds(6));
    assertEquals(1, requests("read", "unavailable"));
    assertEquals(1, requests("change", "indeterminate"));
    assertTrue(counter("holdfast.remote.retries") >= 9, "of calls without an answer, too");
    assertEquals(0, requester.inFlight());

    requester.send(read);
    scheduler.advance(Duration.ofSeconds(6));
    assertTrue(requester.isBreakerOpen(), "three of four were not answered");
    requester.send(write);
    assertEquals(1, requests("change", "unavailable"), "refused by the breaker");
  }

  private long requests(String kind, String outcome) {
    return registry
        .get("holdfast.remote.request")
        .tags("connection", "test", "kind", kind, "outcome", outcome)
        .timer()
        .count();
  }

  private double seconds(String kind, String outcome) {
    return registry
        .get("holdfast.remote.request")
        .tags("kind", kind, "outcome", outcome)
        .timer()
        .totalTime(TimeUnit.SECONDS);
  }

  private double counter(String name) {
    return registry.get(name).tag("connection", "test").counter().count();
  }
}
