package io.holdfast.raft.internal.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.kv.HoldfastException;
import io.holdfast.kv.InvalidArgumentException;
import io.holdfast.kv.UnavailableException;
import io.holdfast.kv.cluster.ClusterStatus;
import io.holdfast.kv.cluster.ClusterStatus.NodeStatus;
import io.holdfast.kv.cluster.ClusterStatus.Role;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("G32")
class RemovalCheckTest {
  private static Roster roster(int nodes) {
    var addresses = new TreeMap<String, InetSocketAddress>();
    for (int number = 1; number <= nodes; number++) {
      addresses.put("n" + number, InetSocketAddress.createUnresolved("host" + number, 7000));
    }
    Roster founding = Roster.founding(addresses);
    return new Roster(5, founding.nextNumber(), founding.nodes());
  }

  private static NodeStatus node(int number, Role role, boolean answers) {
    return new NodeStatus("n" + number, number, 0, "", role, answers, 0, "", "", answers, false);
  }

  /** n1 leads the others, of which those in {@code silent} do not answer. */
  private static ClusterStatus status(int version, int nodes, List<Integer> silent) {
    var all = new ArrayList<NodeStatus>();
    for (int number = 1; number <= nodes; number++) {
      all.add(node(number, number == 1 ? Role.LEADER : Role.FOLLOWER, !silent.contains(number)));
    }
    return new ClusterStatus("id", version, 1, all);
  }

  private static ClusterStatus with(ClusterStatus status, NodeStatus more) {
    var all = new ArrayList<>(status.nodes());
    all.add(more);
    return new ClusterStatus(status.cluster(), status.version(), status.term(), all);
  }

  private static void refused(
      Class<? extends HoldfastException> kind, String words, ClusterStatus status, int nodes) {
    var why = assertThrows(kind, () -> new RemovalCheck(status, "n2").from(roster(nodes)));
    assertTrue(String.valueOf(why.getMessage()).contains(words), why.getMessage());
  }

  @Test
  void shouldRemoveOneOfThreeVoters() {
    var removal = new RemovalCheck(status(5, 3, List.of()), "n2");

    assertEquals("n1, n3", removal.from(roster(3)).names());
    assertEquals(2, removal.number());
  }

  @Test
  void shouldRejectARemovalThatLeavesTooFewVoters() {
    ClusterStatus leaving =
        with(
            status(5, 2, List.of()),
            new NodeStatus("node-3:0", 3, 0, "", Role.LEAVING, false, 0, "", "", false, false));

    refused(UnavailableException.class, "node-3:0 is still being removed", leaving, 2);
    refused(InvalidArgumentException.class, "one of the last 2", status(5, 2, List.of()), 2);
  }

  /** A node keeps its vote until it has been replaced. */
  @Test
  void shouldAllowRemovingANodeWhoseReplacementIsStillJoining() {
    var all =
        List.of(
            node(1, Role.LEADER, true),
            node(2, Role.JOINING, false),
            node(3, Role.FOLLOWER, true),
            node(2, Role.LEAVING, false));
    var status = new ClusterStatus("id", 5, 1, all);

    assertEquals("n1, n3", new RemovalCheck(status, "n2").from(roster(3)).names());
  }

  @Test
  void shouldReportUnavailableWithoutALeaderAMajorityOrAStableMemberList() {
    refused(UnavailableException.class, "modified concurrently", status(4, 3, List.of()), 3);
    var nobody = List.of(node(1, Role.UNKNOWN, true), node(2, Role.UNKNOWN, true));
    refused(
        UnavailableException.class, "there is no leader", new ClusterStatus("", 5, 1, nobody), 2);
    refused(UnavailableException.class, "no majority", status(5, 4, List.of(3, 4)), 4);
  }
}
