package io.holdfast.cli.faults;

import io.holdfast.cli.faults.Fault.Injected;
import io.holdfast.simulation.support.FaultProxy;
import java.util.concurrent.TimeUnit;

/** Faults of the links between nodes. Stateless. */
final class LinkFaults {
  private LinkFaults() {}

  static Injected isolate(FaultNet net, int node, boolean reset) {
    for (int other = 1; other <= FaultCluster.NODES; other++) {
      if (other != node) {
        net.link(node, other).hold();
        net.link(other, node).hold();
      }
    }
    return () -> net.heal(reset);
  }

  static Injected oneWay(FaultNet net, int node, boolean outwards) {
    for (int other = 1; other <= FaultCluster.NODES; other++) {
      if (other != node) {
        // Affects the node's outgoing or incoming traffic, whichever side opened the connection.
        (outwards ? net.link(node, other) : net.link(other, node)).hold();
        (outwards ? net.link(other, node) : net.link(node, other)).holdReplies();
      }
    }
    return () -> net.heal(true);
  }

  static Injected bridge(FaultNet net, int one, int other) {
    net.link(one, other).hold();
    net.link(other, one).hold();
    return () -> net.heal(true);
  }

  static Injected noForwarding(FaultNet net, int follower, int leader) {
    net.link(follower, leader).hold();
    return () -> net.heal(true);
  }

  static Injected dropClients(FaultNet net) {
    for (int node = 1; node <= FaultCluster.NODES; node++) {
      net.clientLink(node).stallConnections();
    }
    return () -> net.heal(false);
  }

  static Injected deadAddress(FaultNet net, int node) {
    net.clientLink(node).hold();
    var _ = dropClients(net);
    return isolate(net, node, true);
  }

  static Injected delay(FaultNet net, int millis) {
    net.links().forEach(link -> link.delay(millis));
    return () -> net.heal(false);
  }

  static Injected cuts(FaultNet net) throws InterruptedException {
    for (int i = 0; i < 20; i++) {
      net.links().forEach(FaultProxy::cut);
      TimeUnit.MILLISECONDS.sleep(100); // the fault itself
    }
    return () -> {};
  }
}
