package io.holdfast.cli.faults;

import io.holdfast.cli.faults.Fault.Injected;
import io.holdfast.simulation.support.FaultProxy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;

/** Stalls the links of one node or drops their large packets, in one direction or both. */
final class PoorLinks {
  /** How long Linux takes to try smaller packets with {@code tcp_mtu_probing=1}. */
  private static final Duration PROBING = Duration.ofMillis(3_200);

  private static final Duration NO_PROBING = Duration.ofHours(1);
  private static final int STALLS = 5;

  private enum Direction {
    IN,
    OUT,
    BOTH
  }

  private final FaultCluster cluster;
  private final Random random;
  private final Direction direction;
  private final List<FaultProxy> requests = new ArrayList<>();
  private final List<FaultProxy> replies = new ArrayList<>();

  private PoorLinks(FaultCluster cluster, Random random) {
    this.cluster = cluster;
    this.random = random;
    this.direction = Direction.values()[random.nextInt(Direction.values().length)];
  }

  /** Selects the links between a node and its peers. */
  static PoorLinks ofPeers(FaultCluster cluster, int node, Random random) {
    var links = new PoorLinks(cluster, random);
    for (int other = 1; other <= FaultCluster.NODES; other++) {
      if (other != node) {
        links.add(cluster.net().link(other, node), Direction.IN);
        links.add(cluster.net().link(node, other), Direction.OUT);
      }
    }
    return links;
  }

  /** Selects the link between a node and its clients. */
  static PoorLinks ofClients(FaultCluster cluster, int node, Random random) {
    var links = new PoorLinks(cluster, random);
    links.add(cluster.net().clientLink(node), Direction.IN);
    return links;
  }

  private void add(FaultProxy link, Direction ofRequests) {
    if (direction == ofRequests || direction == Direction.BOTH) {
      requests.add(link);
    }
    if (direction != ofRequests) {
      replies.add(link);
    }
  }

  /** Plays stalls like those of retransmissions, some longer than a silent connection is kept. */
  Injected stall() throws InterruptedException {
    Injected traffic = LargeValues.start(cluster);
    for (int i = 0; i < STALLS; i++) {
      requests.forEach(FaultProxy::holdRequests);
      replies.forEach(FaultProxy::holdReplies);
      TimeUnit.MILLISECONDS.sleep(200 + random.nextInt(2_300)); // the fault itself
      requests.forEach(FaultProxy::release);
      replies.forEach(FaultProxy::release);
      TimeUnit.MILLISECONDS.sleep(500 + random.nextInt(1_000)); // between two stalls
    }
    return traffic;
  }

  /** Drops large packets, with or without the kernel's remedy. */
  Injected dropLargePackets() throws InterruptedException {
    Injected traffic = LargeValues.start(cluster);
    Duration probing = random.nextBoolean() ? PROBING : NO_PROBING;
    requests.forEach(link -> link.dropLargeRequests(probing));
    replies.forEach(link -> link.dropLargeReplies(probing));
    TimeUnit.SECONDS.sleep(6); // until replacement connections are affected too
    return () -> {
      cluster.net().heal(false);
      traffic.heal();
    };
  }
}
