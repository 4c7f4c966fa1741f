package io.holdfast.config;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.holdfast.simulation.FaultPlan;
import io.holdfast.simulation.SimulatedWorld;
import io.holdfast.simulation.support.Seeds;
import io.holdfast.simulation.support.TestDepth;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests a view through repeated disconnects and server restarts. */
class ConfigNetworkFaultTest {
  @Test
  @Tag("extended")
  void shouldKeepNotifyingAfterDaysOnABadNetwork() {
    // Reported for another library: notifications stop after a day.
    // https://github.com/alibaba/nacos/issues/13482
    var world = SimulatedWorld.of(Seeds.OFFSET + 8L);
    // Without latency, clients would retry forever while virtual time stands still.
    world.faults(FaultPlan.HARSH.withoutLosses());
    var settings = new SettingsWriter(world);
    var client = world.client("service");
    int hours = TestDepth.of(26, 7 * 24);
    List<Integer> heard = new ArrayList<>();
    try (var view =
        ConfigView.connecting(
            client::store, SettingsWriter.BUCKET, ConfigOptions.on(client.scheduler()))) {
      view.value("hour", 0).onChange((before, after) -> heard.add(after));

      for (int hour = 1; hour <= hours; hour++) {
        client.disconnect();
        world.time().advance(Duration.ofMinutes(2));
        client.reconnect();
        if (hour % 24 == 0) {
          world.server().restart(Duration.ofMinutes(5));
          world.time().advance(Duration.ofMinutes(6));
        }
        settings.write("hour", Integer.toString(hour));
        world.time().advance(Duration.ofMinutes(50));
      }

      assertEquals(IntStream.rangeClosed(1, hours).boxed().toList(), heard);
    }
  }
}
