package io.holdfast.net.remote.internal.connection;

import static io.holdfast.net.remote.internal.connection.FailoverWorld.LEASE;
import static io.holdfast.net.remote.internal.connection.FailoverWorld.NEVER;
import static io.holdfast.net.remote.internal.connection.FailoverWorld.RESUMPTION;
import static io.holdfast.net.remote.internal.connection.FailoverWorld.assertWithin;
import static io.holdfast.net.remote.internal.connection.FailoverWorld.simulate;
import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.net.remote.RemoteOptions;
import io.holdfast.net.remote.internal.connection.SimulatedServers.Connection;
import io.holdfast.net.remote.internal.connection.SimulatedServers.Kind;
import io.holdfast.net.remote.internal.connection.SimulatedServers.State;
import io.holdfast.net.remote.internal.request.Call;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The real pool and retries against simulated servers that fail, with default options. */
@Tag("G33")
@Tag("extended")
class FailoverSimulationTest {
  static Stream<Arguments> faults() {
    return Stream.of(Kind.values())
        .flatMap(kind ->
            Stream.of(State.DOWN, State.HUNG, State.ISOLATED, State.STUCK)
                .map(fault -> Arguments.of(kind, fault)));
  }

  /** A write that renews is sent after at most 11/30 of the TTL. The last tenth is a margin. */
  private static Duration timeForRenewal(Duration lease) {
    return lease.multipliedBy(16).dividedBy(30);
  }

  @ParameterizedTest
  @CsvSource({
    "3, DOWN, 1350",
    "3, HUNG, 1650",
    "3, ISOLATED, 1900",
    "5, DOWN, 1350",
    "5, HUNG, 1650",
    "5, ISOLATED, 1900"
  })
  void shouldOpenNoConnectionWhenTheLeaderFails(int nodes, State fault, int millis) {
    simulate(
        Kind.CURRENT,
        RemoteOptions.to("n1").preferLeader().build(),
        servers -> {
          servers.setNodes(nodes);
          servers.leader = "n2";
        },
        world -> {
          assertEquals("n2", world.current().host);
          world.servers.set("n2", fault);
          assertEquals(
              0, world.connectionsDuring(() -> assertWithin(ofMillis(millis), world.write())));
          assertEquals(2, world.servers.writes, "one attempt on each of two links");
        });
  }

  @ParameterizedTest
  @MethodSource("faults")
  void shouldFailOverWritesPromptly(Kind kind, State fault) {
    simulate(
        kind,
        "n1",
        world -> {
          world.servers.set("n1", fault);
          assertWithin(ofMillis(2100), world.write());
        });
  }

  @ParameterizedTest
  @MethodSource("faults")
  void shouldFailOverWritesEvenIfAnotherServerIsHung(Kind kind, State fault) {
    for (String urls : List.of("n1", "n1 n2 n3")) {
      simulate(
          kind,
          urls,
          world -> {
            world.servers.set(world.other(), State.HUNG);
            world.servers.set(world.current().host, fault);
            assertWithin(RESUMPTION, world.write());
          });
    }
  }

  @ParameterizedTest
  @MethodSource("faults")
  void shouldRenewAShortLeaseInTimeEvenIfTheNextServerIsAlsoHung(Kind kind, State fault) {
    // Reported for another library: a client stays on a hung node until its locks expire.
    // https://github.com/etcd-io/etcd/issues/13156
    for (Duration lease : List.of(ofSeconds(2), LEASE)) {
      simulate(
          kind,
          "n1",
          world -> {
            world.servers.set("n2", State.HUNG);
            world.servers.set("n1", fault);
            assertWithin(timeForRenewal(lease), world.renew(lease));
            assertEquals("n3", world.current().host);
          });
    }
  }

  @ParameterizedTest
  @MethodSource("faults")
  void shouldRenewInTimeOverALongDistance(Kind kind, State fault) {
    simulate(
        kind,
        "n1",
        servers -> servers.roundTrip = ofMillis(300),
        world -> {
          assertWithin(ofMillis(400), world.renew(LEASE));
          world.servers.set("n1", fault);
          assertWithin(ofSeconds(4), world.renew(LEASE));
        });
  }

  @ParameterizedTest
  @CsvSource({"balancer, HUNG", "balancer, ISOLATED", "all, HUNG", "all, ISOLATED"})
  void shouldResumeWritesWhenAdvertisedAddressesAreUnreachable(String url, State fault) {
    for (Kind kind : Kind.values()) {
      simulate(
          kind,
          url,
          servers -> servers.advertised = List.of("x1:4222", "x2:4222", "x3:4222"),
          world -> {
            world.servers.set(world.current().host, fault);
            assertWithin(ofMillis(2100), world.write());
          });
    }
  }

  @ParameterizedTest
  @EnumSource
  void shouldReconnectWhenALoadBalancerRoutesToAHungNode(Kind kind) {
    simulate(
        kind,
        "balancer",
        servers -> servers.advertised = List.of(),
        world -> {
          assertEquals(1, world.servers.connections.size());
          world.servers.set("n1", State.HUNG);
          world.servers.set("n2", State.HUNG);
          assertWithin(RESUMPTION, world.write());
        });
  }

  @ParameterizedTest
  @CsvSource({"CURRENT, 0", "CURRENT, 3", "RELEASE_0_12, 3", "NATS, 3"})
  void shouldReconnectWhenAllConnectionsAreSilentlyDropped(Kind kind, int advertised) {
    simulate(
        kind,
        "n1",
        servers -> servers.advertised = servers.advertised.subList(0, advertised),
        world -> {
          world.servers.forgetConnections();
          assertWithin(ofMillis(1700), world.write());
        });
  }

  @Test
  void shouldNotWaitForTheLoginOfASpareThatWasSilentlyDropped() {
    simulate(
        Kind.CURRENT,
        "n1",
        world -> {
          dropTheLoginOfASpare(world);
          assertWithin(ofMillis(2500), world.write());
        });
  }

  @Test
  void shouldRedialAtOnceWhereItHasCancelledTheLoginOfASpare() {
    simulate(
        Kind.CURRENT,
        "n1",
        servers -> servers.setNodes(2),
        world -> {
          dropTheLoginOfASpare(world);
          Connection login = world.servers.connections.getLast();
          world.servers.set("n1", State.DOWN);
          var _ = world.client.requester.send(FailoverWorld.write(Call.Lane.NORMAL));
          assertTrue(world.scheduler.runUntil(login::isClosed, RESUMPTION));
          assertTrue(world.scheduler.runUntil(() -> world.loggedIn().contains("n2"), ofMillis(45)));
        });
  }

  /** Leaves only n2 working. */
  private static void dropTheLoginOfASpare(FailoverWorld world) {
    world.servers.set("n2", State.DOWN);
    world.scheduler.advance(ofMillis(100));
    world.servers.loginTime = ofMillis(200);
    world.servers.set("n2", State.HEALTHY);
    assertTrue(
        world.scheduler.runUntil(() -> world.loggedIn().contains("n2"), Duration.ofMinutes(1)));

    world.servers.forgetConnections();
    world.servers.set("n1", State.HUNG);
    world.servers.set("n3", State.HUNG);
  }

  @ParameterizedTest
  @EnumSource(names = {"CURRENT", "RELEASE_0_12"})
  void shouldReturnToTheSilentNodeIfNoOtherServes(Kind kind) {
    simulate(
        kind,
        "n1",
        world -> {
          world.servers.forgetConnections();
          world.servers.set("n2", State.ISOLATED);
          world.servers.set("n3", State.HUNG);
          assertWithin(timeForRenewal(LEASE), world.renew(LEASE));
          assertEquals("n1", world.current().host);
        });
  }

  @ParameterizedTest
  @EnumSource
  void shouldRenewInTimeAlthoughProxiesNeverForwardTheFirstAttempts(Kind kind) {
    simulate(
        kind,
        "n1",
        world -> {
          world.servers.setAll(State.HUNG);
          world.scheduler.schedule(
              ofMillis(2500),
              () -> {
                world.servers.forgetConnections();
                world.servers.setAll(State.HEALTHY);
              });
          assertWithin(ofMillis(4500), world.renew(LEASE));
        });
  }

  @ParameterizedTest
  @EnumSource
  void shouldFindTheNodeThatReturnsAlthoughTwoOfFiveHang(Kind kind) {
    simulate(
        kind,
        "n1",
        servers -> servers.setNodes(5),
        world -> {
          List.of("n4", "n5").forEach(host -> world.servers.set(host, State.HUNG));
          List.of("n1", "n2", "n3").forEach(host -> world.servers.set(host, State.DOWN));
          world.scheduler.schedule(ofMillis(700), () -> world.servers.set("n2", State.HEALTHY));
          assertWithin(ofSeconds(4), world.write());
        });
  }

  @ParameterizedTest
  @EnumSource
  void shouldRememberMembersThatAreNoLongerAdvertised(Kind kind) {
    simulate(
        kind,
        "n1",
        world -> {
          world.servers.advertised = List.of();
          world.servers.forgetConnections();
          assertWithin(RESUMPTION, world.write());
          world.scheduler.advance(LEASE);
          world.servers.set("n1", State.HUNG);
          world.servers.set(world.current().host, State.HUNG);
          assertWithin(RESUMPTION, world.write());
        });
  }

  @Test
  void shouldForgetANodeThatAHealthyServerNoLongerAdvertises() {
    simulate(
        Kind.CURRENT,
        "n1",
        world -> {
          world.servers.set("n3", State.DOWN);
          world.servers.advertised = List.of("n1:4222", "n2:4222", "moved:4222");
          world.servers.advertise();
          world.scheduler.advance(ofSeconds(1));
          world.servers.connections.removeIf(Connection::isClosed);
          world.servers.set("n3", State.HEALTHY);
          world.servers.set("n2", State.DOWN);
          world.servers.set("n1", State.DOWN);
          assertEquals(NEVER, world.write());
          assertTrue(world.servers.connections.stream().noneMatch(each -> each.host.equals("n3")));
          world.servers.set("n2", State.HEALTHY);
          assertWithin(RESUMPTION, world.write());
        });
  }

  @Test
  void shouldReplaceAConnectionWhoseThreadHasEnded() {
    simulate(
        Kind.CURRENT,
        "n1",
        world -> {
          Connection broken = world.current();
          broken.broken = true;
          world.scheduler.advance(ofSeconds(1));
          assertTrue(broken.isClosed());
          assertWithin(ofMillis(100), world.write());
        });
  }

  @ParameterizedTest
  @EnumSource
  void shouldLeaveANodeThatAnnouncesItsShutdown(Kind kind) {
    simulate(
        kind,
        "n1",
        world -> {
          world.current().drain.run();
          world.scheduler.advance(ofMillis(200));
          assertNotEquals("n1", world.current().host);
        });
  }

  @ParameterizedTest
  @CsvSource({"400, 1500, HUNG", "1000, 1500, ISOLATED", "5000, 30000, HUNG"})
  void shouldFailOverWithinTheRequestTimeout(int requestMillis, int attemptMillis, State fault) {
    Duration timeout = ofMillis(requestMillis);
    for (Kind kind : Kind.values()) {
      simulate(
          kind,
          RemoteOptions.to("n1")
              .requestTimeout(timeout)
              .attemptTimeout(ofMillis(attemptMillis))
              .build(),
          servers -> {},
          world -> {
            world.servers.set("n1", fault);
            assertWithin(timeout, world.write());
          });
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 3})
  void shouldFailOverARenewalWhenTheConnectionOnlyWorksInbound(int advertised) {
    simulate(
        Kind.CURRENT,
        "n1",
        servers -> servers.advertised = servers.advertised.subList(0, advertised),
        world -> {
          world.current().streaming = true;
          world.servers.forgetConnections();
          assertWithin(RESUMPTION, world.renew(LEASE));
        });
  }

  @Test
  void shouldResetASilentConnectionOnClose() {
    var world = new FailoverWorld(1, RemoteOptions.to("n1").build(), servers -> {});
    world.servers.forgetConnections();
    var _ = world.client.requester.send(FailoverWorld.write(Call.Lane.NORMAL));
    world.scheduler.advance(ofMillis(700));

    assertEquals(Optional.empty(), world.client.pool.close().join());
    assertEquals(List.of(), world.loggedIn());
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 3})
  void shouldResetEachSilentConnectionThatCarriesAFailedWrite(int advertised) {
    simulate(
        Kind.CURRENT,
        "n1",
        servers -> servers.advertised = servers.advertised.subList(0, advertised),
        world -> {
          Connection silent = world.current();
          world.servers.setAll(State.HUNG);
          assertEquals(NEVER, world.write());
          world.scheduler.advance(ofMillis(1));
          assertTrue(silent.isClosed());
          world.servers.setAll(State.HEALTHY);
          assertWithin(RESUMPTION, world.write());
        });
  }

  @ParameterizedTest
  @EnumSource
  void shouldReplaceADeadConnectionWithoutACall(Kind kind) {
    simulate(
        kind,
        "n1",
        world -> {
          world.servers.forgetConnections();
          world.scheduler.advance(ofSeconds(20));
          assertWithin(ofMillis(100), world.write());
        });
  }

  @ParameterizedTest
  @CsvSource({"CURRENT, n1, 0", "RELEASE_0_12, n1, 2", "CURRENT, balancer, 16"})
  void shouldBackOffWhileNoServerIsReady(Kind kind, String url, int connections) {
    simulate(
        kind,
        url,
        servers -> servers.advertised = url.equals("n1") ? servers.advertised : List.of(),
        world -> {
          world.servers.setAll(State.ISOLATED);
          long made =
              world.connectionsDuring(() -> {
                for (int i = 0; i < 12; i++) {
                  assertEquals(NEVER, world.renew(LEASE));
                }
              });
          assertTrue(made <= connections, () -> made + " connections in a minute");
          List.of("n2", "n3").forEach(host -> world.servers.set(host, State.HEALTHY));
          Duration before = world.scheduler.elapsed();
          while (world.renew(LEASE).equals(NEVER)) {
            assertWithin(
                ofSeconds(url.equals("n1") ? 0 : 25), world.scheduler.elapsed().minus(before));
          }
        });
  }

  @Test
  void shouldNotDialInATightLoopIfTheServerClosesEachConnection() {
    simulate(
        Kind.CURRENT,
        "n1",
        servers -> servers.advertised = List.of(),
        world -> {
          long made =
              world.connectionsDuring(() -> {
                for (int i = 0; i < 100; i++) {
                  world.current().abort();
                  world.scheduler.advance(ofMillis(100));
                }
              });
          assertTrue(made <= 15, () -> made + " connections in 10 s");
        });
  }
}
