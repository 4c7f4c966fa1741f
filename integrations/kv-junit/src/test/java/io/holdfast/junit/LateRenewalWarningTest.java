package io.holdfast.junit;

import static java.time.Duration.ofSeconds;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.locks.Lease;
import io.holdfast.locks.Leases;
import io.holdfast.locks.LocksOptions;
import io.holdfast.simulation.SimulatedClient;
import io.holdfast.simulation.SimulatedWorld;
import io.holdfast.simulation.support.LogText;
import io.holdfast.testkit.simulation.VirtualScheduler;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import org.junit.jupiter.api.Test;

/** Runs in this module because the tests of kv-locks turn warnings off. */
class LateRenewalWarningTest {
  private final SimulatedWorld world = SimulatedWorld.of(1);
  private final VirtualScheduler time = world.time();
  private final SimulatedClient client = world.client("client");
  private final SimpleMeterRegistry meters = new SimpleMeterRegistry();

  @Test
  void shouldLogOneWarningWhenManyLeasesAreLateAtOnce() {
    var leases = Leases.on(client.store(), LocksOptions.on(client.scheduler()).meters(meters));
    for (int i = 0; i < 100; i++) {
      var _ = leases.grantAsync(ofSeconds(10)).thenAccept(Lease::keepAlive);
    }
    time.advance(ofSeconds(1));

    try (var log = new LogText()) {
      delayRenewals();
      long late = (long) meters.get("holdfast.lease.renewal.late").counter().count();
      assertTrue(late > 1, late + " late leases");
      assertEquals(1, log.lines("are late"));
      assertEquals(0, log.lines("omitted"));

      delayRenewals();
      assertEquals(2, log.lines("are late"));
      assertEquals(1, log.lines("omitted since the previous one: " + (late - 1) + ")"));
    }
  }

  private void delayRenewals() {
    client.disconnect();
    time.advance(ofSeconds(6));
    client.reconnect();
    time.advance(ofSeconds(6));
  }
}
