package io.holdfast.raft.internal.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.raft.internal.cluster.ClusterNode;
import io.holdfast.raft.internal.cluster.Roster;
import io.holdfast.raft.internal.engine.Member;
import io.holdfast.testkit.simulation.VirtualScheduler;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("G13")
class TwinCheckTest {
  private static final String CLUSTER = new UUID(0, 1).toString();
  private static final Roster HERE = roster("here", 0);
  private static final Roster THERE = roster("there", 0);

  private final VirtualScheduler time = new VirtualScheduler(1);
  private final List<String> errors = new ArrayList<>();
  private final List<String> asked = new ArrayList<>();
  private final Map<String, String> answers = new HashMap<>();
  private final TwinCheck check =
      new TwinCheck(HERE.require("n1"), new FakeNode(), time.clock(), errors::add);
  private boolean ready = true;

  @Test
  void shouldReportAChangeWithBothAddressesOnceAMinute() {
    for (int second = 0; second < 90; second++) {
      pass(1);
      check.changed(HERE, THERE);
    }
    assertEquals(2, errors.size());
    assertTrue(errors.get(0).contains("here:1, to there:1"), errors::toString);
  }

  @Test
  void shouldIgnoreAMoveAndAHeal() {
    pass(1);
    check.changed(THERE, THERE);
    check.changed(THERE, HERE);
    check.changed(HERE, roster("there", 1));
    pass(60);
    assertEquals(List.of(), errors);
    assertEquals(List.of(), asked);
  }

  @Test
  void shouldReportAReplayedChangeOnlyIfTheTwinAnswers() {
    ready = false;
    check.changed(HERE, THERE);
    pass(1);
    assertEquals(List.of(), errors);

    answer("there", CLUSTER, "n1", THERE);
    check.changed(HERE, THERE);
    pass(1);
    assertEquals(1, errors.size());
  }

  @Test
  void shouldAskItsPeersWithoutALeaderAndReportOnlyATwin() {
    ready = false;
    answer("peer", CLUSTER, "n2", THERE);
    pass(4);
    assertEquals(List.of(), asked);

    answer("there", CLUSTER, "n1", HERE);
    pass(10);
    answer("there", new UUID(0, 2).toString(), "n1", THERE);
    pass(10);
    answer("there", CLUSTER, "n1", roster("there", 1));
    pass(10);
    assertEquals(List.of(), errors);

    answer("there", CLUSTER, "n1", THERE);
    pass(10);
    assertEquals(1, errors.size());
  }

  private void pass(int seconds) {
    for (int i = 0; i < seconds; i++) {
      time.advance(Duration.ofSeconds(1));
      check.poll();
    }
  }

  private void answer(String host, String cluster, String name, Roster roster) {
    answers.put(host, new PeerView(cluster, roster.require(name), 0, Set.of(1, 2), roster).text());
  }

  private static Roster roster(String host, int incarnation) {
    return new Roster(
        1,
        3,
        List.of(
            new ClusterNode("n1", new Member(1, incarnation), host, 1, 0),
            new ClusterNode("n2", new Member(2, 0), "peer", 1, 0)));
  }

  private final class FakeNode implements TwinCheck.Node {
    @Override
    public Roster roster() {
      return HERE;
    }

    @Override
    public String clusterId() {
      return CLUSTER;
    }

    @Override
    public boolean isReady() {
      return ready;
    }

    @Override
    public boolean reaches(ClusterNode peer) {
      return true;
    }

    @Override
    public CompletableFuture<Void> readBarrier() {
      return CompletableFuture.allOf();
    }

    @Override
    public CompletableFuture<String> inquire(ClusterNode node) {
      asked.add(node.host());
      return CompletableFuture.completedFuture(answers.getOrDefault(node.host(), ""));
    }
  }
}
