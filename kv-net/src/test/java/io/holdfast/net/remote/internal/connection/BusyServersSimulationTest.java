package io.holdfast.net.remote.internal.connection;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.kv.Bytes;
import io.holdfast.net.remote.RemoteOptions;
import io.holdfast.net.remote.internal.connection.SimulatedServers.Link;
import io.holdfast.net.remote.internal.connection.SimulatedServers.State;
import io.holdfast.net.remote.internal.connection.Transport.Outgoing;
import io.holdfast.net.remote.internal.request.Call;
import io.holdfast.testkit.internal.Seeds;
import io.holdfast.testkit.internal.TestDepth;
import io.holdfast.testkit.simulation.VirtualScheduler;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * A thousand clients with default options on three servers of finite capacity. Each renews a lease,
 * and writes about a second after its last write has ended.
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

    /** Connects all clients to n1, as to a leader. */
    Fleet(long seed) {
      this.seed = seed;
      this.scheduler = new VirtualScheduler(seed);
      this.random = new Random(seed * 0x9E3779B97F4A7C15L);
      this.servers = new SimulatedServers(scheduler, random);
      List.of("n2", "n3").forEach(host -> servers.set(host, State.DOWN));
      for (int i = 0; i < CLIENTS; i++) {
        services.add(new Service());
      }
      scheduler.advance(ofSeconds(5));
      List.of("n2", "n3").forEach(host -> servers.set(host, State.HEALTHY));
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
      servers.links.removeIf(Link::isClosed);
      int before = servers.links.size();
      scheduler.advance(ofSeconds(20));
      assertNoLeaseLost();
      return servers.links.stream().skip(before).filter(Link::isAccepted).count();
    }

    void assertNoLeaseLost() {
      assertEquals(0, services.stream().filter(Service::hasLost).count(), "lost with seed " + seed);
    }

    private final class Service {
      final SimulatedClient client = new SimulatedClient(OPTIONS, servers, scheduler, random);
      Duration deadline = SAFE;

      Service() {
        var unused = client.failover.start();
        scheduler.schedule(ofMillis(200 + random.nextInt(3333)), this::renew);
        writeLater();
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
            .whenComplete(
                (reply, failure) -> {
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

  @Test
  void shouldSendEachWriteOnceAndStayConnectedWhileAllServersAreSlow() {
    for (long seed : Seeds.range(SEEDS).toArray()) {
      var fleet = new Fleet(seed);
      fleet.slowDownTo(3400);

      assertEquals(0, fleet.observe(), "connections with seed " + seed);
      assertEquals(fleet.calls, fleet.servers.writes, "writes with seed " + seed);
    }
  }

  @Test
  void shouldKeepAllLeasesWhileAnswersTakeOverASecond() {
    for (long seed : Seeds.range(SEEDS).toArray()) {
      var fleet = new Fleet(seed);
      fleet.slowDownTo(3200);

      fleet.scheduler.advance(ofSeconds(20));

      fleet.assertNoLeaseLost();
    }
  }

  @ParameterizedTest
  @CsvSource({"DOWN, 3600", "HUNG, 4000"})
  void shouldKeepAllLeasesWhenABusyServerFails(State fault, int stepsPerSecond) {
    for (long seed : Seeds.range(SEEDS).toArray()) {
      var fleet = new Fleet(seed);
      fleet.slowDownTo(stepsPerSecond);
      fleet.servers.set("n1", fault);

      long connections = fleet.observe();

      // The jitter of retries is not seeded, so the count varies by a tenth between runs.
      assertTrue(connections <= 4 * CLIENTS, connections + " connections with seed " + seed);
    }
  }
}
