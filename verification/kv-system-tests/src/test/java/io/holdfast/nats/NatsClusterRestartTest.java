package io.holdfast.nats;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.election.Elections;
import io.holdfast.kv.BucketConfig;
import io.holdfast.kv.Bytes;
import io.holdfast.kv.HoldfastException;
import io.holdfast.locks.Locks;
import io.holdfast.net.remote.RemoteOptions;
import io.holdfast.net.remote.RemoteStore;
import io.holdfast.simulation.support.NatsServerProcess;
import io.holdfast.testkit.Eventually;
import io.holdfast.testkit.OwnAddress;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A mutex and an election with default options on three {@code nats-server} processes. */
@Timeout(180)
@Tag("soak")
class NatsClusterRestartTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(60);

  /** Longer than a lease, so that a hold survives only if it is renewed. */
  private static final Duration PAUSE = Duration.ofSeconds(11);

  private final List<NatsServerProcess> servers = new ArrayList<>();
  @TempDir Path folder = Path.of("");

  @AfterEach
  void stop() {
    servers.forEach(NatsServerProcess::close);
  }

  @Test
  void shouldPreserveALockAndALeadershipThroughARollingRestart() throws Exception {
    List<InetSocketAddress> addresses = OwnAddress.choose().free(6);
    for (int i = 0; i < 3; i++) {
      servers.add(start(i, addresses));
    }
    var options =
        RemoteOptions.to(servers.stream().map(NatsServerProcess::url).toArray(String[]::new))
            .build();
    try (var store = RemoteStore.connect(options);
        var other = RemoteStore.connect(options);
        var locks = Locks.on(store);
        var otherLocks = Locks.on(other);
        var elections = Elections.on(store);
        var otherElections = Elections.on(other)) {
      Assumptions.assumeFalse(
          store.capabilities().description().contains("server 2.9."), "needs nats-server 2.10");
      Eventually.once(
          TIMEOUT,
          HoldfastException.class,
          () -> store.createBucket(BucketConfig.builder("ready").replicas(3).build()));
      var hold = locks.mutex("m").acquire(TIMEOUT);
      var leader = elections.election("e").campaign(Bytes.utf8("first"));
      var nextHold = otherLocks.mutex("m").acquireAsync(Duration.ofMinutes(3));
      var nextLeader = otherElections.election("e").campaignAsync(Bytes.utf8("second"));
      assertEquals(3, store.bucket(Locks.BUCKET).status().config().replicas());

      for (int i = 0; i < 3; i++) {
        servers.get(i).close();
        Eventually.pass(Duration.ofSeconds(3));
        servers.set(i, start(i, addresses));
        Eventually.pass(PAUSE);
        assertTrue(hold.held(), "the hold ended at restart " + i);
        assertTrue(leader.isLeader(), "the term ended at restart " + i);
        assertFalse(nextHold.isDone() || nextLeader.isDone());
      }

      hold.release();
      leader.resign();
      assertTrue(Eventually.within(TIMEOUT, nextHold).token().isAfter(hold.token()));
      assertTrue(Eventually.within(TIMEOUT, nextLeader).epoch().isAfter(leader.epoch()));
    }
  }

  private NatsServerProcess start(int index, List<InetSocketAddress> addresses) throws IOException {
    List<String> peers =
        addresses.subList(3, 6).stream()
            .map(each -> each.getHostString() + ":" + each.getPort())
            .toList();
    String config =
        """
        server_name: n%d
        jetstream { store_dir: "%s" }
        cluster { name: c, listen: "%s", routes: [nats://%s] }
        """
            .formatted(
                index,
                folder.resolve("data" + index),
                peers.get(index),
                String.join(", nats://", peers));
    return NatsServerProcess.startByFileOrSkip(
        Files.writeString(folder.resolve(index + ".conf"), config), addresses.get(index));
  }
}
