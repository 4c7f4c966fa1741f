package io.holdfast.net.remote.internal.connection;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.net.remote.RemoteOptions;
import io.holdfast.net.remote.internal.connection.ServerConnection.Health;
import io.holdfast.net.remote.internal.connection.SimulatedServers.State;
import io.holdfast.net.remote.internal.login.ServerUrl;
import io.holdfast.testkit.simulation.VirtualScheduler;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests in virtual time which address a client uses while the lookup of {@code kv} is overdue. */
class RememberedAddressTest {
  private final VirtualScheduler scheduler = new VirtualScheduler(1);
  private final Random random = new Random(1);
  private final SimulatedServers servers = new SimulatedServers(scheduler, random);

  private SimulatedClient connect(String... addresses) {
    return connect(RemoteOptions.to("kv").build(), addresses);
  }

  private SimulatedClient connect(RemoteOptions options, String... addresses) {
    servers.clusterId = "1";
    servers.advertised = List.of();
    servers.lookUp = () -> CompletableFuture.completedFuture(List.of(addresses));
    var client = new SimulatedClient(options, servers, scheduler, random);
    var _ = client.pool.start(StoreId.UNKNOWN);
    scheduler.advance(Duration.ofSeconds(5));
    return client;
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void shouldFailOverWithinASecondWithoutDns(boolean hangs) {
    SimulatedClient client = connect("n1", "n2", "n3");
    servers.lookUp =
        () ->
            hangs
                ? new CompletableFuture<>()
                : CompletableFuture.failedFuture(new UnknownHostException());

    servers.set(client.current().host, State.DOWN);
    scheduler.advance(Duration.ofSeconds(1));

    assertTrue(client.isConnected());
  }

  @Test
  void shouldDiscardAnAddressIfTheLookupAnswersDuringItsLogin() {
    SimulatedClient client = connect("n1");
    var late = new CompletableFuture<List<String>>();
    servers.lookUp = () -> late;
    servers.loginTime = Duration.ofMillis(400);

    client.current().abort();
    scheduler.advance(Duration.ofMillis(400));
    assertEquals(List.of("n1"), servers.open().map(link -> link.host).toList());
    late.complete(List.of("n2"));
    scheduler.advance(Duration.ofSeconds(1));

    assertEquals(List.of(client.current()), servers.open().toList());
    assertEquals("n2", client.current().host);
  }

  @ParameterizedTest
  @EnumSource(names = {"HEALTHY", "ISOLATED", "HUNG", "DOWN"})
  void shouldFollowASlowLookupToAStandby(State old) {
    SimulatedClient client = connect("n1");
    servers.clusters.put("n2", "standby");
    servers.lookUp =
        () -> {
          var answer = new CompletableFuture<List<String>>();
          scheduler.schedule(Duration.ofMillis(400), () -> answer.complete(List.of("n2")));
          return answer;
        };

    servers.set("n1", old);
    client.current().abort();
    scheduler.advance(Duration.ofSeconds(3));

    assertEquals("n2", client.current().host);
  }

  @Test
  void shouldSettleIfASlowLookupRotatesItsAnswers() {
    SimulatedClient client = connect("n1");
    var lookups = new AtomicInteger();
    servers.lookUp =
        () -> {
          var answer = new CompletableFuture<List<String>>();
          String host = "n" + (1 + lookups.incrementAndGet() % 3);
          scheduler.schedule(Duration.ofMillis(400), () -> answer.complete(List.of(host)));
          return answer;
        };

    client.current().abort();
    scheduler.advance(Duration.ofSeconds(30));

    assertTrue(client.isConnected());
    assertTrue(lookups.get() <= 2, lookups + " lookups");
  }

  @Test
  void shouldChangeToAStandbyIfTheAddressOfARemovedNameHangs() {
    servers.set("n2", State.DOWN);
    SimulatedClient client = connect(RemoteOptions.to("kv", "n2").build(), "n1");
    servers.clusters.put("n2", "standby");
    servers.set("n2", State.HEALTHY);
    servers.lookUp = () -> CompletableFuture.failedFuture(new UnknownHostException());

    servers.set("n1", State.HUNG);
    client.current().abort();
    scheduler.advance(Duration.ofSeconds(12));

    assertEquals("n2", client.current().host);
  }

  @Test
  void shouldNotTryTheOldAddressOfAServerThatHasNoIdentity() {
    var known = new KnownServers(List.of(ServerUrl.of("tls://kv")), true, new StoreGuard(() -> {}));
    var nats = new Health(true, "", StoreId.NATS, true);
    var endpoint = known.endpoint(ServerUrl.of("tls://kv"), "n1", false);
    known.learn(nats, ServerIdentity.UNKNOWN, endpoint);
    assertFalse(known.canVerifyStore());

    // A leaf node reports its own name as that of a cluster.
    known.learn(nats, new ServerIdentity(false, "edge", "", false, false), endpoint);
    assertFalse(known.canVerifyStore());

    known.learn(nats, new ServerIdentity(false, "east", "", true, false), endpoint);
    assertTrue(known.canVerifyStore());
  }

  @Test
  void shouldRunOneLookupOfANameAtATime() {
    SimulatedClient client = connect("n1");
    var lookups = new AtomicInteger();
    servers.lookUp =
        () -> {
          lookups.incrementAndGet();
          return new CompletableFuture<>();
        };

    servers.set("n1", State.DOWN);
    scheduler.advance(Duration.ofMinutes(1));

    assertFalse(client.isConnected());
    assertEquals(1, lookups.get());
  }

  @Test
  void shouldTryRememberedAddressesLast() {
    SimulatedClient client = connect("n1");
    servers.advertised = List.of("n2:4222");
    servers.advertise();
    servers.lookUp = () -> CompletableFuture.failedFuture(new UnknownHostException());
    scheduler.advance(Duration.ofSeconds(5));

    client.current().abort();
    scheduler.advance(Duration.ofSeconds(1));

    assertEquals("n2", client.current().host);
    assertFalse(servers.connections.stream().anyMatch(link -> link.endpoint().remembered()));
  }
}
