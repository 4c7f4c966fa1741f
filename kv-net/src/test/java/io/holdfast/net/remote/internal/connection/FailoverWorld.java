package io.holdfast.net.remote.internal.connection;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.kv.Bytes;
import io.holdfast.net.remote.RemoteOptions;
import io.holdfast.net.remote.internal.connection.SimulatedServers.Connection;
import io.holdfast.net.remote.internal.connection.SimulatedServers.Kind;
import io.holdfast.net.remote.internal.connection.Transport.Outgoing;
import io.holdfast.net.remote.internal.request.Call;
import io.holdfast.simulation.support.Seeds;
import io.holdfast.simulation.support.TestDepth;
import io.holdfast.testkit.simulation.VirtualScheduler;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.function.Consumer;

/** One client and its servers, some seconds after it has connected. */
final class FailoverWorld {
  static final Duration LEASE = Duration.ofSeconds(10);
  static final Duration RESUMPTION = Duration.ofSeconds(3);
  static final Duration NEVER = Duration.ofDays(1);

  private static final int SEEDS = Seeds.count(TestDepth.of(8, 200));

  final long seed;
  final VirtualScheduler scheduler;
  final SimulatedServers servers;
  final SimulatedClient client;

  FailoverWorld(long seed, RemoteOptions options, Consumer<SimulatedServers> setUp) {
    this.seed = seed;
    this.scheduler = new VirtualScheduler(seed);
    var random = new Random(seed * 0x9E3779B97F4A7C15L);
    this.servers = new SimulatedServers(scheduler, random);
    setUp.accept(servers);
    this.client = new SimulatedClient(options, servers, scheduler, random);
    var started = client.pool.start(StoreId.UNKNOWN);
    assertTrue(scheduler.runUntil(started::isDone, Duration.ofSeconds(3)), "not connected");
    scheduler.advance(Duration.ofMillis(7000 + random.nextInt(4000)));
  }

  static void simulate(Kind kind, String urls, Consumer<FailoverWorld> scenario) {
    simulate(kind, urls, servers -> {}, scenario);
  }

  static void simulate(
      Kind kind, String urls, Consumer<SimulatedServers> setUp, Consumer<FailoverWorld> scenario) {
    simulate(kind, RemoteOptions.to(urls.split(" ", -1)).build(), setUp, scenario);
  }

  /** Also checks that the client ends with no more connections than it is to keep. */
  static void simulate(
      Kind kind,
      RemoteOptions options,
      Consumer<SimulatedServers> setUp,
      Consumer<FailoverWorld> scenario) {
    for (long seed : Seeds.range(SEEDS).toArray()) {
      var world = new FailoverWorld(seed, options, setUp.andThen(servers -> servers.kind = kind));
      try {
        scenario.accept(world);
        world.scheduler.advance(Duration.ofSeconds(60));
        int most = kind == Kind.CURRENT ? Dialer.MAX_LINKS : 1;
        assertTrue(world.client.isConnected(), "not connected in the end");
        assertTrue(world.loggedIn().size() <= most, () -> "connected to " + world.loggedIn());
      } catch (AssertionError e) {
        throw new AssertionError("seed " + seed + ": " + e.getMessage(), e);
      }
    }
  }

  Connection current() {
    return client.current();
  }

  /** Returns the hosts of the open connections that a server has greeted. */
  List<String> loggedIn() {
    return servers
        .open()
        .filter(each -> each.progress() > 0)
        .map(each -> each.host)
        .sorted()
        .toList();
  }

  /** Returns how many connections the servers accept while {@code action} runs. */
  long connectionsDuring(Runnable action) {
    int before = servers.connections.size();
    action.run();
    return servers.connections.stream().skip(before).filter(each -> each.accepted).count();
  }

  /** Returns a host other than the current one. */
  String other() {
    return current().host.equals("n2") ? "n3" : "n2";
  }

  static Call write(Call.Lane lane) {
    return new Call("write", lane, Call.Effect.IDEMPOTENT, left -> new Outgoing("k", Bytes.EMPTY))
        .writing(0);
  }

  /** Returns how long a write takes, or {@link #NEVER} if it fails. */
  Duration write() {
    return time(write(Call.Lane.NORMAL));
  }

  Duration renew(Duration lease) {
    return time(write(Call.Lane.RESERVED).renewing(lease));
  }

  Duration time(Call call) {
    Duration start = scheduler.elapsed();
    var outcome = client.requester.send(call).toCompletableFuture();
    assertTrue(scheduler.runUntil(outcome::isDone, Duration.ofSeconds(6)), "no outcome");
    return outcome.isCompletedExceptionally() ? NEVER : scheduler.elapsed().minus(start);
  }

  static void assertWithin(Duration limit, Duration took) {
    assertTrue(took.compareTo(limit) <= 0, () -> "took " + took);
  }
}
