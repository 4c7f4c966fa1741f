package io.holdfast.net.remote.internal.connection;

import static io.holdfast.net.remote.internal.connection.FailoverWorld.LEASE;
import static io.holdfast.net.remote.internal.connection.FailoverWorld.RESUMPTION;
import static io.holdfast.net.remote.internal.connection.FailoverWorld.assertWithin;
import static io.holdfast.net.remote.internal.connection.FailoverWorld.simulate;
import static java.time.Duration.ofMillis;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.net.remote.RemoteOptions;
import io.holdfast.net.remote.internal.connection.SimulatedServers.Connection;
import io.holdfast.net.remote.internal.connection.SimulatedServers.Kind;
import io.holdfast.net.remote.internal.connection.SimulatedServers.State;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Which links a client keeps while all is well, and where its watches live. */
@Tag("G33")
class SpareLinksSimulationTest {
  private static String watchHost(FailoverWorld world) {
    return world.client.pool.inUse().watches().host;
  }

  @ParameterizedTest
  @CsvSource({
    "CURRENT, 3, 3",
    "CURRENT, 5, 3",
    "CURRENT, 1, 1",
    "RELEASE_0_12, 3, 1",
    "NATS, 3, 1"
  })
  void shouldKeepSparesOnlyWhereTheServerCanEvictThem(Kind kind, int nodes, int links) {
    simulate(
        kind,
        "n1",
        servers -> servers.setNodes(nodes),
        world -> {
          assertEquals(links, world.servers.connections.size());
          assertEquals(links - 1, world.servers.open().filter(each -> each.spare).count());
          assertFalse(world.current().spare);
        });
  }

  @ParameterizedTest
  @ValueSource(strings = {"all", "all n1 n2 n3", "balancer"})
  void shouldKeepOneLinkToEachNodeWhateverItsNames(String urls) {
    simulate(
        Kind.CURRENT,
        urls,
        world -> {
          world.scheduler.advance(LEASE);
          assertEquals(List.of("n1", "n2", "n3"), world.loggedIn());
          assertEquals(0, world.connectionsDuring(() -> world.scheduler.advance(ofMinutes(2))));
        });
  }

  @Test
  void shouldOnlyPingIdleSparesAndRarely() {
    simulate(
        Kind.CURRENT,
        "n1",
        world -> {
          int pings = world.servers.pings;
          for (int i = 0; i < 60; i++) {
            world.scheduler.advance(ofSeconds(1).minus(world.renew(LEASE)));
          }
          assertTrue(world.servers.pings - pings <= 2 * 4, world.servers.pings - pings + " pings");
          assertEquals(0, world.servers.probes);
        });
  }

  @ParameterizedTest
  @CsvSource({"DOWN, 300", "HUNG, 1650", "ISOLATED, 1900"})
  void shouldBackOffAndStillFailOverIfSparesAreRefused(State fault, int millis) {
    simulate(
        Kind.CURRENT,
        "n1",
        servers -> servers.refusesSpares = true,
        world -> {
          world.scheduler.advance(ofSeconds(60));
          assertTrue(world.connectionsDuring(() -> world.scheduler.advance(ofSeconds(60))) <= 8);
          world.servers.set("n1", fault);
          int before = world.servers.connections.size();
          long made = world.connectionsDuring(() -> assertWithin(ofMillis(millis), world.write()));
          // One routine attempt at each spare may fall into any period.
          long routine =
              world.servers.connections.stream()
                  .skip(before)
                  .filter(each -> each.accepted && each.openedAsSpare)
                  .map(each -> each.host)
                  .distinct()
                  .count();
          assertTrue(made - routine <= 2, made + " connections");
        });
  }

  @Test
  void shouldFailOverAtOnceToANodeThatHasJustRefusedASpare() {
    simulate(
        Kind.CURRENT,
        "n1",
        servers -> {
          servers.setNodes(2);
          servers.refusesSpares = true;
        },
        world -> {
          world.scheduler.advance(ofMinutes(2));
          List<Connection> all = world.servers.connections;
          int before = all.size();
          assertTrue(
              world.scheduler.runUntil(
                  () -> all.size() > before && all.getLast().isClosed(), ofMinutes(1)));
          world.servers.set("n1", State.DOWN);
          assertWithin(ofMillis(300), world.write());
        });
  }

  @ParameterizedTest
  @CsvSource({"CURRENT, 3", "CURRENT, 5", "RELEASE_0_12, 3"})
  void shouldFollowEachNewLeader(Kind kind, int nodes) {
    simulate(
        kind,
        RemoteOptions.to("n1").preferLeader().build(),
        servers -> {
          servers.setNodes(nodes);
          servers.leader = "n1";
        },
        world -> {
          for (String host : world.servers.hosts) {
            world.servers.leader = host;
            world.servers.advertise();
            world.scheduler.advance(ofSeconds(4));
            assertEquals(host, world.current().host);
            assertFalse(world.current().spare);
            assertEquals(kind == Kind.CURRENT, !host.equals(watchHost(world)));
          }
        });
  }

  @ParameterizedTest
  @CsvSource({"DOWN", "HUNG", "ISOLATED"})
  void shouldKeepWatchesOnTheirFollowerWhenTheLeaderFails(State fault) {
    simulate(
        Kind.CURRENT,
        "n1 n2 n3",
        servers -> servers.leader = "n1",
        world -> {
          Connection watches = world.client.pool.inUse().watches();
          assertNotEquals("n1", watches.host);
          world.servers.set("n1", fault);
          assertWithin(RESUMPTION, world.write());
          world.scheduler.advance(ofSeconds(30));
          assertEquals(watches, world.client.pool.inUse().watches());
          assertEquals(world.servers.leader, world.current().host);
        });
  }

  @ParameterizedTest
  @CsvSource({"DOWN", "HUNG", "ISOLATED"})
  void shouldMoveOnlyTheWatchesWhenTheirFollowerFails(State fault) {
    simulate(
        Kind.CURRENT,
        "n1 n2 n3",
        servers -> servers.leader = "n1",
        world -> {
          int moves = world.client.moves;
          Connection watches = world.client.pool.inUse().watches();
          world.servers.set(watches.host, fault);
          world.scheduler.advance(ofMillis(fault == State.DOWN ? 0 : 2500));
          world.client.pool.suspect(watches);
          world.scheduler.advance(ofMillis(1300));
          assertFalse(List.of("n1", watches.host).contains(watchHost(world)));
          assertEquals(moves, world.client.moves);
        });
  }

  @ParameterizedTest
  @CsvSource({"DOWN", "HUNG", "ISOLATED"})
  void shouldTellANodeAfterAFailoverThatItMustNotEvictTheLink(State fault) {
    simulate(
        Kind.CURRENT,
        "n1",
        servers -> servers.leader = "n1",
        world -> {
          world.servers.set("n1", fault);
          // With a short lease, the client moves while its health requests await the election.
          assertWithin(RESUMPTION, world.renew(ofSeconds(5)));
          world.scheduler.advance(ofSeconds(1));
          assertFalse(world.current().spare);
        });
  }

  @Test
  void shouldReopenASpareWhenItsNodeReturns() {
    simulate(
        Kind.CURRENT,
        "n1",
        world -> {
          world.servers.set("n2", State.DOWN);
          world.scheduler.advance(ofSeconds(100));
          world.servers.set("n2", State.HEALTHY);
          world.scheduler.advance(ofSeconds(46));
          assertEquals(List.of("n1", "n2", "n3"), world.loggedIn());
        });
  }
}
