package io.holdfast.cli.faults;

import java.io.IOException;
import java.util.EnumSet;
import java.util.List;
import java.util.Random;
import java.util.Set;

/**
 * A fault that is injected into a cluster and later healed. One that could not be injected is not
 * counted.
 */
enum Fault {
  /** SIGKILL of one node. */
  KILL,
  /** SIGKILL of the leader. */
  KILL_LEADER,
  /** SIGKILL of all at once. */
  KILL_ALL,
  /** SIGTERM of one node. */
  RESTART,
  /** SIGSTOP of one node. */
  PAUSE,
  /** SIGSTOP of the leader, for longer than an election takes. */
  PAUSE_LEADER,
  /** The leader is isolated in both directions. */
  ISOLATE_LEADER,
  /** Any one node is isolated. */
  ISOLATE,
  /** A follower is isolated. */
  ISOLATE_FOLLOWER,
  /** A follower cannot connect to the leader, whose own connections to it still work. */
  NO_FORWARDING,
  /** The present connections of clients fall silent, while new ones work. */
  DROP_CLIENTS,
  /** The same, while nothing at all reaches one follower. */
  DEAD_ADDRESS,
  /** One node can send, but receives no replies. */
  ONE_WAY,
  /** Two nodes do not reach each other; the third reaches both. */
  BRIDGE,
  /** Everything between nodes takes 100 ms longer each way. */
  DELAY,
  /** Connections between nodes break again and again. */
  CUTS,
  /** A follower needs a snapshot, and its links carry only 1 to 3 Mbit/s. */
  THIN_SNAPSHOT,
  /** The links between a node and its peers stall briefly, again and again. */
  PEER_STALLS,
  /** The same between the leader and its clients. */
  CLIENT_STALLS,
  /** Large packets vanish between a node and its peers. */
  PEER_MTU,
  /** The same between the leader and its clients. */
  CLIENT_MTU,
  /** Leadership is transferred to a chosen node. */
  TRANSFER,
  /** Each sync of the leader takes 200 ms. */
  SLOW_DISK,
  /** Each sync of the leader takes 2 s, and it has to hand over. */
  SLOW_LEADER,
  /** The leader's reads block while it brings a follower up to date. */
  BLOCKED_READ,
  /** Two disk or process faults in turn, with a recovery between them. */
  TWO_IN_TURN,
  /** A disk fault, and then another fault of the same node. */
  TWO_AT_ONE_NODE,
  /** Java and NATS clients put large values, while each sync of every node takes 200 ms. */
  BULK_WRITES,
  /** Far more acquires of one mutex, and small writes, than can be served. */
  FLOOD,
  /** One sync of a node fails, and the node ends. */
  FAILED_SYNC,
  /** A follower's volume has no blocks or inodes left. */
  FULL_FOLLOWER,
  /** The same at the leader. */
  FULL_LEADER,
  /** The same at all nodes. */
  FULL_ALL,
  /** A node cannot open a file or a connection. */
  NO_DESCRIPTORS,
  /** A node whose standard error is full becomes the leader. */
  BLOCKED_LOG_LEADER,
  /** Such a node follows a new leader. */
  BLOCKED_LOG_FOLLOWER,
  /** Clients whose log is blocked have to reconnect. */
  BLOCKED_LOG_CLIENTS,
  /** A node starts again with its clock an hour ahead, or behind. */
  CLOCK,
  /** One bit flips in a file of a stopped node. */
  FLIP,
  /** A file of a stopped node is truncated. */
  TRUNCATE,
  /** A node loses its directory. */
  WIPE,
  /** While a node is down, a fourth is added and becomes the leader. */
  ADD_NODE,
  /** While a node is down, a second is replaced; the third fails as the first returns. */
  REMOVE_NODE,
  /** While a node is down, another changes its address and becomes the leader. */
  MOVE_NODE;

  private static final Set<Fault> OF_LINKS =
      EnumSet.of(
          ISOLATE_LEADER, ISOLATE, ONE_WAY, BRIDGE, DELAY, CUTS, TRANSFER, DROP_CLIENTS, PEER_MTU);

  private static final Set<Fault> WITHOUT_MAJORITY =
      EnumSet.of(KILL_ALL, CUTS, REMOVE_NODE, MOVE_NODE, FULL_ALL, PEER_MTU, CLIENT_MTU);

  /** Returns whether the nodes must run on {@link Volumes}. */
  boolean needsVolumes() {
    return this == FULL_FOLLOWER || this == FULL_LEADER || this == FULL_ALL;
  }

  /** Returns whether it affects no process, so that it can be combined with a process fault. */
  boolean leavesProcessesAlone() {
    return OF_LINKS.contains(this);
  }

  /**
   * Returns whether clients can reach a working majority while all of {@code faults} are present.
   */
  static boolean leaveAMajority(List<Fault> faults) {
    return faults.stream().noneMatch(WITHOUT_MAJORITY::contains)
        && faults.stream().filter(fault -> fault != DROP_CLIENTS && fault != DELAY).count() <= 1;
  }

  /** Thrown if a fault could not be injected. */
  static final class VoidException extends Exception {
    private static final long serialVersionUID = 1;

    VoidException(String why) {
      super(why);
    }
  }

  /** An active fault, and the way to heal it. */
  interface Injected {
    void heal() throws IOException, InterruptedException;
  }

  /**
   * Injects the fault.
   *
   * @throws VoidException if it could not be injected
   * @throws IllegalStateException if a server reacted incorrectly
   */
  Injected inject(FaultCluster cluster, Random random)
      throws IOException, InterruptedException, VoidException {
    int any = 1 + random.nextInt(FaultCluster.NODES);
    return switch (this) {
      case KILL -> ProcessFaults.kill(cluster, any);
      case KILL_LEADER -> ProcessFaults.kill(cluster, leader(cluster));
      case KILL_ALL -> ProcessFaults.killAll(cluster);
      case RESTART -> ProcessFaults.restart(cluster, any);
      case PAUSE -> ProcessFaults.pause(cluster, any);
      case PAUSE_LEADER -> ProcessFaults.pause(cluster, leader(cluster));
      case CLOCK -> ProcessFaults.clock(cluster, any, random.nextBoolean());
      case TRANSFER -> ProcessFaults.transfer(cluster, leader(cluster), random.nextBoolean());
      case ISOLATE_LEADER ->
          LinkFaults.isolate(cluster.net(), leader(cluster), random.nextBoolean());
      case ISOLATE -> LinkFaults.isolate(cluster.net(), any, random.nextBoolean());
      case ISOLATE_FOLLOWER ->
          LinkFaults.isolate(cluster.net(), follower(leader(cluster)), random.nextBoolean());
      case NO_FORWARDING -> {
        int leader = leader(cluster);
        yield LinkFaults.noForwarding(cluster.net(), follower(leader), leader);
      }
      case DROP_CLIENTS -> LinkFaults.dropClients(cluster.net());
      case DEAD_ADDRESS -> LinkFaults.deadAddress(cluster.net(), follower(leader(cluster)));
      case ONE_WAY -> LinkFaults.oneWay(cluster.net(), any, random.nextBoolean());
      case BRIDGE -> LinkFaults.bridge(cluster.net(), any, 1 + any % FaultCluster.NODES);
      case DELAY -> LinkFaults.delay(cluster.net(), 100);
      case CUTS -> LinkFaults.cuts(cluster.net());
      case THIN_SNAPSHOT -> {
        int leader = leader(cluster);
        yield ThinSnapshot.play(cluster, leader, follower(leader), random);
      }
      case PEER_STALLS -> PoorLinks.ofPeers(cluster, any, random).stall();
      case CLIENT_STALLS -> PoorLinks.ofClients(cluster, leader(cluster), random).stall();
      case PEER_MTU ->
          PoorLinks.ofPeers(cluster, random.nextBoolean() ? leader(cluster) : any, random)
              .dropLargePackets();
      case CLIENT_MTU -> PoorLinks.ofClients(cluster, leader(cluster), random).dropLargePackets();
      case SLOW_DISK -> DiskFaults.slow(cluster, leader(cluster));
      case SLOW_LEADER -> DiskFaults.slowLeader(cluster, leader(cluster));
      case BLOCKED_READ -> BlockedRead.play(cluster, leader(cluster), random);
      case TWO_IN_TURN -> FaultSequence.play(cluster, random, true);
      case TWO_AT_ONE_NODE -> FaultSequence.play(cluster, random, false);
      case BULK_WRITES -> LoadFaults.bulkWrites(cluster);
      case FLOOD -> LoadFaults.flood(cluster, follower(leader(cluster)));
      case FAILED_SYNC -> DiskFaults.failedSync(cluster, any);
      case FULL_FOLLOWER ->
          Exhaustion.fullVolume(cluster, List.of(follower(leader(cluster))), random);
      case FULL_LEADER -> Exhaustion.fullVolume(cluster, List.of(leader(cluster)), random);
      case FULL_ALL -> Exhaustion.fullVolume(cluster, List.of(1, 2, 3), random);
      case NO_DESCRIPTORS -> Exhaustion.noDescriptors(cluster, any, random);
      case BLOCKED_LOG_LEADER, BLOCKED_LOG_FOLLOWER -> {
        int node = follower(leader(cluster));
        yield LogFaults.blockNode(
            cluster, node, this == BLOCKED_LOG_LEADER ? node : follower(node));
      }
      case BLOCKED_LOG_CLIENTS -> LogFaults.blockClients(cluster.net());
      case FLIP -> DiskFaults.flip(cluster, any, random);
      case TRUNCATE -> DiskFaults.truncate(cluster, any, random);
      case WIPE -> DiskFaults.wipe(cluster, any);
      case ADD_NODE -> MembershipFaults.add(cluster, any);
      case REMOVE_NODE -> MembershipFaults.remove(cluster, any);
      case MOVE_NODE -> MembershipFaults.move(cluster, any);
    };
  }

  private static int follower(int leader) {
    return 1 + leader % FaultCluster.NODES;
  }

  private static int leader(FaultCluster cluster) throws InterruptedException, VoidException {
    return cluster.leader().orElseThrow(() -> new VoidException("nobody leads"));
  }
}
