package io.holdfast.net.remote.internal.connection;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import io.holdfast.kv.Bytes;
import io.holdfast.net.remote.RemoteOptions;
import io.holdfast.net.remote.internal.connection.SimulatedServers.Connection;
import io.holdfast.net.remote.internal.connection.SimulatedServers.Kind;
import io.holdfast.net.remote.internal.connection.SimulatedServers.State;
import io.holdfast.net.remote.internal.connection.Transport.Outgoing;
import io.holdfast.net.remote.internal.request.Call;
import io.holdfast.simulation.support.Seeds;
import io.holdfast.simulation.support.TestDepth;
import io.holdfast.testkit.simulation.VirtualScheduler;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * A thousand clients with default options on three servers of finite capacity. Each renews a lease
 * by a write, which leaves less time than a keep-alive, and writes about a second after its last
 * write has ended.
 */
@Tag("G33")
@Tag("extended")
class BusyServersSimulationTest {
  private static final int SEEDS = Seeds.count(TestDepth.of(1, 3));
  private static final int CLIENTS = 1000;
  private static final Duration LEASE = ofSeconds(10);
  private static final Duration SAFE = ofSeconds(9);
  private static final RemoteOptions OPTIONS = RemoteOptions.to("n1", "n2", "n3").build();
  private static final Call WRITE =
      new Call(
              "write",
              Call.Lane.LOCKS,
              Call.Effect.IDEMPOTENT,
              left -> new Outgoing("k", Bytes.EMPTY))
          .writing(0);
  private static final Call RENEWAL =
      new Call("renew", Call.Lane.RESERVED, Call.Effect.IDEMPOTENT, WRITE.message())
          .writing(0)
          .renewing(LEASE);

  private static final class Fleet {
    final long seed;
    final VirtualScheduler scheduler;
    final Random random;
    final SimulatedServers servers;
    final List<Service> services = new ArrayList<>();
    int calls;

    /** Connects all clients, which then follow n1 as the leader. */
    Fleet(long seed, Kind kind) {
      this.seed = seed;
      this.scheduler = new VirtualScheduler(seed);
      this.random = new Random(seed * 0x9E3779B97F4A7C15L);
      this.servers = new SimulatedServers(scheduler, random);
      servers.kind = kind;
      servers.leader = "n1";
      for (int i = 0; i < CLIENTS; i++) {
        services.add(new Service());
        scheduler.advance(ofMillis(1));
      }
      scheduler.advance(ofSeconds(10));
    }

    int copies() {
      return servers.writes - calls;
    }

    /** Reduces the capacity gradually, as a growing load would. */
    void slowDownTo(int stepsPerSecond) {
      for (int percent = 50; percent <= 100; percent += 10) {
        servers.stepTime = ofSeconds(percent).dividedBy(100L * stepsPerSecond);
        scheduler.advance(ofSeconds(3));
      }
    }

    /** Returns the number of connections that servers accept within 20 s, and checks the leases. */
    long observe() {
      servers.connections.removeIf(Connection::isClosed);
      int before = servers.connections.size();
      scheduler.advance(ofSeconds(20));
      assertNoLeaseLost();
      return servers.connections.stream().skip(before).filter(each -> each.accepted).count();
    }

    void assertNoLeaseLost() {
      assertEquals(0, services.stream().filter(Service::hasLost).count(), "lost with seed " + seed);
    }

    private final class Service {
      final SimulatedClient client = new SimulatedClient(OPTIONS, servers, scheduler, random);
      Duration deadline = scheduler.elapsed().plus(SAFE);

      Service() {
        var _ =
            client
                .pool
                .start(StoreId.UNKNOWN)
                .thenRun(() -> {
                  scheduler.schedule(ofMillis(random.nextInt(3333)), this::renew);
                  writeLater();
                });
      }

      boolean hasLost() {
        return scheduler.elapsed().compareTo(deadline) > 0;
      }

      void renew() {
        Duration sent = scheduler.elapsed();
        calls++;
        client
            .requester
            .send(RENEWAL)
            .whenComplete((reply, failure) -> {
              if (failure == null && !hasLost()) {
                deadline = sent.plus(SAFE);
              }
              Duration due = sent.plusMillis(3000 + random.nextInt(667));
              scheduler.schedule(due.minus(scheduler.elapsed()), this::renew);
            });
      }

      void writeLater() {
        scheduler.schedule(
            ofMillis(500 + random.nextInt(1000)),
            () -> {
              calls++;
              client.requester.send(WRITE).whenComplete((reply, failure) -> writeLater());
            });
      }
    }
  }

  @ParameterizedTest
  @CsvSource({"3400, 0", "2600, 5"})
  @Tag("soak")
  void shouldHardlyRepeatAWriteAndStayConnectedWhileAllServersAreSlow(
      int stepsPerSecond, int percent) {
    for (long seed : Seeds.range(SEEDS).toArray()) {
      var fleet = new Fleet(seed, Kind.CURRENT);
      int whileMovingToTheLeader = fleet.copies();
      fleet.slowDownTo(stepsPerSecond);

      assertEquals(0, fleet.observe(), "connections with seed " + seed);
      int copies = fleet.copies() - whileMovingToTheLeader;
      assertTrue(
          copies <= fleet.calls * percent / 100,
          copies + " copies of " + fleet.calls + " calls with seed " + seed);
    }
  }

  /** A hung node still accepts the attempts to reopen its links. */
  static Stream<Arguments> failures() {
    return Stream.of(
            arguments(Kind.CURRENT, State.HUNG, 4000, 2),
            arguments(Kind.CURRENT, State.DOWN, 3600, 0),
            arguments(Kind.RELEASE_0_12, State.DOWN, 4500, 3),
            arguments(Kind.RELEASE_0_12, State.HUNG, 6000, 4))
        .limit(TestDepth.of(1, 4));
  }

  @ParameterizedTest
  @MethodSource("failures")
  void shouldKeepAllLeasesWhenABusyLeaderFails(
      Kind kind, State fault, int stepsPerSecond, int connectionsEach) {
    for (long seed : Seeds.range(SEEDS).toArray()) {
      var fleet = new Fleet(seed, kind);
      fleet.slowDownTo(stepsPerSecond);
      fleet.servers.set("n1", fault);

      long connections = fleet.observe();

      assertTrue(
          connections <= (long) connectionsEach * CLIENTS,
          connections + " connections with seed " + seed);
    }
  }
}
