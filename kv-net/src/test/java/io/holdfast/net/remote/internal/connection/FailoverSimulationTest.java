package io.holdfast.net.remote.internal.connection;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.kv.Bytes;
import io.holdfast.net.remote.RemoteOptions;
import io.holdfast.net.remote.internal.connection.SimulatedServers.Link;
import io.holdfast.net.remote.internal.connection.SimulatedServers.State;
import io.holdfast.net.remote.internal.connection.Transport.Outgoing;
import io.holdfast.net.remote.internal.request.Call;
import io.holdfast.net.remote.internal.request.Requester;
import io.holdfast.testkit.internal.Seeds;
import io.holdfast.testkit.internal.TestDepth;
import io.holdfast.testkit.simulation.VirtualScheduler;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The real failover and retry logic against simulated servers, with default options. */
@Tag("G33")
@Tag("extended")
class FailoverSimulationTest {
  private static final int SEEDS = Seeds.count(TestDepth.of(8, 20));
  private static final Duration LEASE = Duration.ofSeconds(10);
  private static final Duration RESUMPTION = Duration.ofSeconds(3);
  private static final Duration NEVER = Duration.ofDays(1);

  /** A client and its servers. */
  private static final class World {
    final long seed;
    final VirtualScheduler scheduler;
    final SimulatedServers servers;
    final Failover<Link> failover;
    final Requester requester;

    World(long seed, RemoteOptions options, Consumer<SimulatedServers> setUp) {
      this.seed = seed;
      this.scheduler = new VirtualScheduler(seed);
      var random = new Random(seed * 0x9E3779B97F4A7C15L);
      this.servers = new SimulatedServers(scheduler, random);
      setUp.accept(servers);
      var client = new SimulatedClient(options, servers, scheduler, random);
      this.failover = client.failover;
      this.requester = client.requester;
      var started = failover.start();
      assertTrue(scheduler.runUntil(started::isDone, Duration.ofSeconds(1)), "not connected");
      scheduler.advance(Duration.ofMillis(random.nextInt(4000)));
    }

    Link current() {
      return Objects.requireNonNull(failover.current());
    }

    /** Returns a host other than the current one. */
    String other() {
      return current().host.equals("n2") ? "n3" : "n2";
    }

    /** Returns how long a write takes, or {@link #NEVER} if it fails. */
    Duration write() {
      return time(call(Call.Lane.NORMAL));
    }

    Duration renew(Duration lease) {
      return time(call(Call.Lane.RESERVED).renewing(lease));
    }

    private static Call call(Call.Lane lane) {
      return new Call(
          "write", lane, Call.Effect.IDEMPOTENT, left -> new Outgoing("k", Bytes.EMPTY));
    }

    private Duration time(Call call) {
      Duration start = scheduler.elapsed();
      var outcome = requester.send(call).toCompletableFuture();
      assertTrue(scheduler.runUntil(outcome::isDone, Duration.ofSeconds(6)), "no outcome");
      return outcome.isCompletedExceptionally() ? NEVER : scheduler.elapsed().minus(start);
    }

    void assertWithin(Duration limit, Duration took) {
      assertTrue(took.compareTo(limit) <= 0, () -> "seed " + seed + " took " + took);
    }
  }

  private static void simulate(String urls, Consumer<World> scenario) {
    simulate(urls, servers -> {}, scenario);
  }

  private static void simulate(
      String urls, Consumer<SimulatedServers> setUp, Consumer<World> scenario) {
    simulate(RemoteOptions.to(urls.split(" ", -1)).build(), setUp, scenario);
  }

  /** Also checks that only one connection remains in the end. */
  private static void simulate(
      RemoteOptions options, Consumer<SimulatedServers> setUp, Consumer<World> scenario) {
    for (long seed : Seeds.range(SEEDS).toArray()) {
      var world = new World(seed, options, setUp);
      scenario.accept(world);
      world.scheduler.advance(Duration.ofSeconds(30));
      assertEquals(List.of(world.current()), world.servers.openLinks().toList(), "seed " + seed);
    }
  }

  /** A renewal is sent after at most 11/30 of the TTL, and the last tenth is the safety margin. */
  private static Duration timeForRenewal(Duration lease) {
    return lease.multipliedBy(16).dividedBy(30);
  }

  @ParameterizedTest
  @CsvSource({
    "n1, HUNG", "n1, DOWN", "n1, ISOLATED",
    "n1 n2 n3, HUNG", "n1 n2 n3, DOWN", "n1 n2 n3, ISOLATED"
  })
  void shouldFailOverWritesPromptlyEvenIfAnotherServerIsHung(String urls, State fault) {
    simulate(
        urls,
        world -> {
          world.servers.set(world.other(), State.HUNG);
          world.servers.set(world.current().host, fault);

          world.assertWithin(RESUMPTION, world.write());
        });
  }

  @ParameterizedTest
  @CsvSource({"balancer, HUNG", "balancer, ISOLATED", "all, HUNG", "all, ISOLATED"})
  void shouldResumeWritesWhenAdvertisedAddressesAreUnreachable(String url, State fault) {
    simulate(
        url,
        servers -> servers.advertised = List.of("x1:4222", "x2:4222", "x3:4222"),
        world -> {
          world.servers.set(world.current().host, fault);

          world.assertWithin(Duration.ofMillis(1900), world.write());
        });
  }

  /** Every further attempt costs both sides a handshake, which makes all logins slower still. */
  @ParameterizedTest
  @CsvSource({"1200, 1", "4000, 2"})
  @Tag("G35")
  void shouldLimitConnectionAttemptsWhenLoginsAreSlow(int loginMillis, int attempts) {
    simulate(
        "n1 n2 n3",
        world -> {
          String failed = world.current().host;
          int before = world.servers.links.size();
          world.servers.loginTime = Duration.ofMillis(loginMillis);
          world.servers.set(failed, State.DOWN);

          world.assertWithin(Duration.ofMillis(loginMillis + 500), world.write());

          assertEquals(
              attempts,
              world.servers.links.stream()
                  .skip(before)
                  .filter(l -> !l.host.equals(failed))
                  .count());
        });
  }

  @Test
  @Tag("G35")
  void shouldKeepASlowlyEstablishedConnectionWhileTheClusterElectsALeader() {
    simulate(
        "n1 n2 n3",
        world -> {
          String failed = world.current().host;
          int before = world.servers.links.size();
          world.servers.loginTime = Duration.ofMillis(1200);
          List.of("n1", "n2", "n3").forEach(host -> world.servers.set(host, State.ISOLATED));
          world.servers.set(failed, State.DOWN);

          world.scheduler.advance(Duration.ofSeconds(2));
          List.of("n1", "n2", "n3").stream()
              .filter(host -> !host.equals(failed))
              .forEach(host -> world.servers.set(host, State.HEALTHY));

          world.assertWithin(RESUMPTION, world.write());
          assertEquals(
              1,
              world.servers.links.stream()
                  .skip(before)
                  .filter(link -> !link.host.equals(failed))
                  .count());
        });
  }

  @Test
  void shouldReconnectWhenALoadBalancerRoutesToAHungNode() {
    simulate(
        "balancer",
        servers -> servers.advertised = List.of(),
        world -> {
          world.servers.set("n1", State.HUNG);
          world.servers.set("n2", State.HUNG);

          world.assertWithin(RESUMPTION, world.write());
        });
  }

  @Test
  void shouldReconnectWhenTheOnlyServerSilentlyDropsTheConnection() {
    simulate(
        "n1",
        servers -> servers.advertised = List.of(),
        world -> {
          world.servers.forgetConnections();

          world.assertWithin(Duration.ofMillis(1600), world.write());
        });
  }

  @Test
  void shouldRememberMembersThatAreNoLongerAdvertised() {
    simulate(
        "n1",
        world -> {
          world.servers.advertised = List.of();
          world.servers.forgetConnections();
          world.assertWithin(RESUMPTION, world.write());
          world.servers.set("n1", State.HUNG);
          world.servers.set(world.current().host, State.HUNG);

          world.assertWithin(RESUMPTION, world.write());
        });
  }

  @Test
  void shouldReplaceAConnectionWhoseThreadHasEnded() {
    simulate(
        "n1",
        world -> {
          Link broken = world.current();
          broken.broken = true;

          world.scheduler.advance(RESUMPTION);

          assertTrue(broken.isClosed());
          world.assertWithin(RESUMPTION, world.write());
        });
  }

  @Test
  void shouldForgetANodeThatAHealthyServerNoLongerAdvertises() {
    simulate(
        "n1",
        world -> {
          world.servers.set("n3", State.DOWN);
          world.servers.advertised = List.of("n1:4222", "n2:4222", "moved:4222");
          world.servers.forgetConnections();
          world.assertWithin(RESUMPTION, world.write());
          world.servers.links.clear();

          world.servers.set("n3", State.HEALTHY);
          world.servers.set("n2", State.DOWN);
          world.servers.set("n1", State.DOWN);
          world.current().abort();

          assertEquals(NEVER, world.write());
          assertTrue(world.servers.links.stream().noneMatch(link -> link.host.equals("n3")));
          world.servers.set("n2", State.HEALTHY);
          world.assertWithin(RESUMPTION, world.write());
        });
  }

  @ParameterizedTest
  @CsvSource({"400, 1500, HUNG", "1000, 1500, ISOLATED", "5000, 30000, HUNG"})
  void shouldFailOverWithinTheRequestTimeout(int requestMillis, int attemptMillis, State fault) {
    Duration timeout = Duration.ofMillis(requestMillis);
    simulate(
        RemoteOptions.to("n1")
            .requestTimeout(timeout)
            .attemptTimeout(Duration.ofMillis(attemptMillis))
            .build(),
        servers -> {},
        world -> {
          world.servers.set("n1", fault);

          world.assertWithin(timeout, world.write());
        });
  }

  @Test
  void shouldFailOverARenewalWhenTheConnectionOnlyWorksInbound() {
    simulate(
        "n1",
        world -> {
          world.current().streaming = true;
          world.servers.forgetConnections();

          world.assertWithin(RESUMPTION, world.renew(LEASE));
        });
  }

  @Test
  void shouldNotReconnectWhileALargeWriteIsSlow() {
    simulate(
        "n1",
        world -> {
          world.servers.set("n1", State.HUNG);
          world.scheduler.schedule(
              Duration.ofMillis(2300), () -> world.servers.set("n1", State.HEALTHY));

          world.assertWithin(RESUMPTION, world.time(World.call(Call.Lane.NORMAL).writing(700_000)));
          assertEquals(1, world.servers.links.size());
        });
  }

  @Test
  void shouldResetASilentConnectionOnClose() {
    var world = new World(1, RemoteOptions.to("n1").build(), servers -> {});
    world.servers.forgetConnections();
    var unused = world.requester.send(World.call(Call.Lane.NORMAL));
    world.scheduler.advance(Duration.ofSeconds(1));

    assertTrue(world.failover.close().isDone());

    assertTrue(world.current().isClosed());
  }

  @Test
  void shouldTryTheFailedServerLast() {
    simulate(
        "n1 n2 n3",
        world -> {
          String failed = world.current().host;
          world.servers.forgetConnections();

          world.assertWithin(RESUMPTION, world.write());
          assertFalse(world.current().host.equals(failed));
        });
  }

  @ParameterizedTest
  @CsvSource({"2, HUNG", "2, ISOLATED", "2, STUCK", "10, HUNG", "10, ISOLATED", "10, STUCK"})
  void shouldRenewALeaseInTimeEvenIfTheNextServerIsAlsoHung(int seconds, State fault) {
    // Reported for another library: a client stays on a hung node until its locks expire.
    // https://github.com/etcd-io/etcd/issues/13156
    Duration lease = Duration.ofSeconds(seconds);
    simulate(
        "n1",
        world -> {
          world.servers.set("n2", State.HUNG);
          world.servers.set("n1", fault);

          world.assertWithin(timeForRenewal(lease), world.renew(lease));
          assertEquals("n3", world.current().host);
        });
  }

  @ParameterizedTest
  @ValueSource(ints = {700, 1400})
  void shouldNotReconnectDuringABriefServerPause(int millis) {
    simulate(
        "n1",
        world -> {
          world.servers.set("n1", State.HUNG);
          world.scheduler.schedule(
              Duration.ofMillis(millis), () -> world.servers.set("n1", State.HEALTHY));

          world.assertWithin(RESUMPTION, world.renew(LEASE));
          assertEquals(1, world.servers.links.size());
        });
  }

  @Test
  void shouldNotFailOverWhenAllServersAreSlow() {
    simulate(
        "n1",
        servers -> servers.writeTime = Duration.ofSeconds(2),
        world -> {
          Link first = world.current();
          world.assertWithin(RESUMPTION, world.write());
          assertEquals(1, world.servers.links.size());

          for (int i = 0; i < 10; i++) {
            world.assertWithin(RESUMPTION, world.renew(LEASE));
          }

          assertEquals(first, world.current());
          assertTrue(world.servers.links.size() <= 11, "more than one connection per renewal");
        });
  }

  @Test
  void shouldBackOffWhileNoServerIsReady() {
    simulate(
        "n1",
        world -> {
          List.of("n1", "n2", "n3").forEach(host -> world.servers.set(host, State.ISOLATED));

          for (int i = 0; i < 12; i++) {
            assertEquals(NEVER, world.renew(LEASE));
          }

          int made = world.servers.links.size();
          assertTrue(made <= 60, () -> made + " connections in a minute");
          world.servers.set("n3", State.HEALTHY);
          Duration before = world.scheduler.elapsed();
          for (int i = 0; i < 3 && world.renew(LEASE).equals(NEVER); i++) {
            world.assertWithin(Duration.ofSeconds(12), world.scheduler.elapsed().minus(before));
          }
          assertEquals("n3", world.current().host);
        });
  }

  @Test
  void shouldCloseAnUnresponsiveConnectionAfterARequestTimesOut() {
    simulate(
        "n1",
        servers -> servers.advertised = List.of(),
        world -> {
          Link silent = world.current();
          world.servers.set("n1", State.HUNG);

          assertEquals(NEVER, world.write());
          world.scheduler.advance(Duration.ofMillis(1));

          assertTrue(silent.isClosed());
          world.servers.set("n1", State.HEALTHY);
          world.assertWithin(RESUMPTION, world.write());
        });
  }

  /** The client uses n1, its store also has n2, and n3 serves another store. */
  private static void simulateTwoStores(Consumer<World> scenario) {
    simulate(
        "n1 n2 n3",
        servers -> {
          servers.clusters.put("n3", "theirs");
          List.of("n2", "n3").forEach(host -> servers.set(host, State.DOWN));
        },
        world -> {
          List.of("n2", "n3").forEach(host -> world.servers.set(host, State.HEALTHY));
          scenario.accept(world);
        });
  }

  @ParameterizedTest
  @CsvSource({"HUNG", "DOWN", "ISOLATED"})
  void shouldWaitForEachElectionOfItsOwnStore(State fault) {
    simulateTwoStores(
        world -> {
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
    simulateTwoStores(
        world -> {
          List.of("n1", "n2").forEach(host -> world.servers.set(host, fault));
          assertEquals(fault != State.DOWN, world.write().equals(NEVER));
          world.scheduler.advance(Duration.ofSeconds(12));
          assertEquals("n3", world.current().host);
        });
  }

  @Test
  void shouldChangeStoresAlthoughAnUnreadyNodeKeepsDisconnecting() {
    simulateTwoStores(
        world -> {
          world.servers.set("n1", State.ISOLATED);
          world.servers.set("n2", State.HUNG);
          for (int i = 0; i < 10 && world.current().host.equals("n1"); i++) {
            world.current().abort();
            world.scheduler.advance(Duration.ofSeconds(2));
          }
          assertEquals("n3", world.current().host);
        });
  }

  @Test
  void shouldNotWaitForAnEmptyNodeOfARestoredCluster() {
    simulateTwoStores(
        world -> {
          world.servers.clusters.put("n2", "");
          world.servers.set("n2", State.ISOLATED);
          world.servers.set("n1", State.DOWN);
          world.assertWithin(RESUMPTION, world.write());
        });
  }

  @Test
  void shouldFailOverPromptlyAfterItsClusterWasFoundedAgain() {
    var hosts = List.of("n1", "n2", "n3");
    simulate(
        "all",
        world -> {
          hosts.forEach(host -> world.servers.clusters.put(host, ""));
          world.current().abort();
          world.scheduler.advance(LEASE);
          hosts.forEach(host -> world.servers.clusters.put(host, "new"));
          world.servers.advertise();
          world.scheduler.advance(LEASE);

          world.servers.set(world.current().host, State.HUNG);

          world.assertWithin(Duration.ofSeconds(2), world.write());
        });
  }

  @Test
  void shouldNotSendALateRenewalToAnotherStore() {
    simulateTwoStores(
        world -> {
          List.of("n1", "n2").forEach(host -> world.servers.set(host, State.STUCK));
          assertEquals(NEVER, world.renew(LEASE));
          List.of("n1", "n2").forEach(host -> world.servers.set(host, State.HEALTHY));
        });
  }

  @Test
  void shouldNotUseAnAdvertisedServerOfAnotherCluster() {
    simulate(
        "n1",
        servers -> servers.clusters.put("n2", "another"),
        world -> {
          world.servers.set("n3", State.DOWN);
          world.servers.set("n1", State.DOWN);

          assertEquals(NEVER, world.write());
          world.servers.set("n3", State.HEALTHY);
          world.assertWithin(RESUMPTION, world.write());
          assertEquals("n3", world.current().host);
        });
  }
}
