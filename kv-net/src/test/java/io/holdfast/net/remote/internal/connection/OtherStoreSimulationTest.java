package io.holdfast.net.remote.internal.connection;

import static io.holdfast.net.remote.internal.connection.FailoverWorld.LEASE;
import static io.holdfast.net.remote.internal.connection.FailoverWorld.NEVER;
import static io.holdfast.net.remote.internal.connection.FailoverWorld.RESUMPTION;
import static io.holdfast.net.remote.internal.connection.FailoverWorld.assertWithin;
import static io.holdfast.net.remote.internal.connection.FailoverWorld.simulate;
import static java.time.Duration.ofSeconds;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import io.holdfast.net.remote.internal.connection.SimulatedServers.Kind;
import io.holdfast.net.remote.internal.connection.SimulatedServers.State;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** When a client leaves its store for a restore, in virtual time. */
@Tag("G33")
@Tag("extended")
class OtherStoreSimulationTest {
  /** The client uses n1, its store also has n2, and n3 serves a restore. */
  private static void simulateTwoStores(Consumer<FailoverWorld> scenario) {
    for (Kind kind : List.of(Kind.CURRENT, Kind.RELEASE_0_12)) {
      simulate(
          kind,
          "n1 n2 n3",
          servers -> {
            servers.clusters.put("n3", "theirs");
            List.of("n2", "n3").forEach(host -> servers.set(host, State.DOWN));
          },
          world -> {
            List.of("n2", "n3").forEach(host -> world.servers.set(host, State.HEALTHY));
            world.scheduler.advance(ofSeconds(30));
            scenario.accept(world);
          });
    }
  }

  @ParameterizedTest
  @CsvSource({"HUNG", "DOWN", "ISOLATED"})
  void shouldWaitForEachElectionOfItsOwnStore(State fault) {
    simulateTwoStores(world -> {
      for (int i = 0; i < 3; i++) {
        List.of("n1", "n2").forEach(host -> world.servers.set(host, State.ISOLATED));
        world.servers.set(world.current().host, fault);
        assertEquals(NEVER, world.write());
        List.of("n1", "n2").forEach(host -> world.servers.set(host, State.HEALTHY));
        world.scheduler.advance(LEASE);
        assertNotEquals("n3", world.current().host);
      }
    });
  }

  @ParameterizedTest
  @CsvSource({"HUNG", "DOWN", "ISOLATED"})
  void shouldChangeStoresAfterOneCallIfItsOwnStaysUnusable(State fault) {
    simulateTwoStores(world -> {
      List.of("n1", "n2").forEach(host -> world.servers.set(host, fault));
      assertEquals(fault != State.DOWN, world.write().equals(NEVER));
      world.scheduler.advance(Duration.ofSeconds(12));
      assertEquals("n3", world.current().host);
    });
  }

  @ParameterizedTest
  @CsvSource({"HUNG", "DOWN", "ISOLATED"})
  void shouldNeverChangeToAnUnrelatedStore(State fault) {
    simulateTwoStores(world -> {
      world.servers.clusters.put("n3", "unrelated");
      List.of("n1", "n2").forEach(host -> world.servers.set(host, fault));
      for (int i = 0; i < 6; i++) {
        assertEquals(NEVER, world.write());
      }
      List.of("n1", "n2").forEach(host -> world.servers.set(host, State.HEALTHY));
      world.scheduler.advance(LEASE);
      assertWithin(RESUMPTION, world.write());
      assertNotEquals("n3", world.current().host);
    });
  }

  @Test
  void shouldChangeStoresAlthoughAnUnreadyNodeKeepsDisconnecting() {
    simulateTwoStores(world -> {
      world.servers.set("n1", State.ISOLATED);
      world.servers.set("n2", State.HUNG);
      for (int i = 0; i < 10 && !world.current().host.equals("n3"); i++) {
        world.current().abort();
        world.scheduler.advance(Duration.ofSeconds(2));
      }
      assertEquals("n3", world.current().host);
    });
  }

  @Test
  void shouldNotWaitForAnEmptyNodeOfARestoredCluster() {
    simulateTwoStores(world -> {
      world.servers.set("n2", State.DOWN);
      world.servers.clusters.put("n2", "");
      world.servers.set("n2", State.ISOLATED);
      world.servers.set("n1", State.DOWN);
      assertWithin(RESUMPTION, world.write());
    });
  }

  @Test
  void shouldFailOverPromptlyAfterItsClusterWasRestored() {
    var hosts = List.of("n1", "n2", "n3");
    simulate(
        Kind.CURRENT,
        "all",
        world -> {
          hosts.forEach(host -> world.servers.clusters.put(host, ""));
          world.current().abort();
          world.scheduler.advance(LEASE);
          hosts.forEach(host -> world.servers.clusters.put(host, "new"));
          world.servers.advertise();
          world.scheduler.advance(LEASE);

          world.servers.set(world.current().host, State.HUNG);

          assertWithin(Duration.ofSeconds(2), world.write());
        });
  }

  @Test
  void shouldNotSendALateRenewalToAnotherStore() {
    simulateTwoStores(world -> {
      List.of("n1", "n2").forEach(host -> world.servers.set(host, State.STUCK));
      assertEquals(NEVER, world.renew(LEASE));
      List.of("n1", "n2").forEach(host -> world.servers.set(host, State.HEALTHY));
    });
  }

  @Test
  void shouldNotUseAnAdvertisedServerOfAnotherCluster() {
    simulate(
        Kind.CURRENT,
        "n1",
        servers -> servers.clusters.put("n2", "another"),
        world -> {
          world.servers.set("n3", State.DOWN);
          world.servers.set("n1", State.DOWN);

          assertEquals(NEVER, world.write());
          world.servers.set("n3", State.HEALTHY);
          assertWithin(RESUMPTION, world.write());
          assertEquals("n3", world.current().host);
        });
  }
}
