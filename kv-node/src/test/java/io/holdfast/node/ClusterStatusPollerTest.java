package io.holdfast.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.kv.cluster.ClusterStatus;
import io.holdfast.kv.cluster.ClusterStatus.NodeStatus;
import io.holdfast.kv.cluster.ClusterStatus.Role;
import io.holdfast.node.internal.ClusterStatusPoller;
import io.holdfast.testkit.simulation.VirtualScheduler;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("G33")
class ClusterStatusPollerTest {
  private final VirtualScheduler scheduler = new VirtualScheduler(1);
  private final List<ClusterStatus> seen = new ArrayList<>();
  private Role role = Role.UNKNOWN;

  @ParameterizedTest
  @ValueSource(ints = {1, 250, 1_001, 60_500})
  void shouldReportTheFirstLeaderPromptly(int electionMillis) {
    poll();
    scheduler.advance(Duration.ofMillis(electionMillis));

    role = Role.LEADER;
    scheduler.advance(Duration.ofMillis(100));

    assertTrue(seen.get(seen.size() - 1).leader().isPresent());
  }

  @Test
  void shouldPollOnceASecondWhileThereIsALeader() {
    role = Role.LEADER;
    poll();

    scheduler.advance(Duration.ofMillis(9_500));

    assertEquals(10, seen.size());
  }

  private void poll() {
    new ClusterStatusPoller(this::status, scheduler).subscribe(seen::add);
  }

  private CompletableFuture<ClusterStatus> status() {
    var node = new NodeStatus("n1", 1, 0, "", role, true, 0, "", "", true, false);
    return CompletableFuture.completedFuture(new ClusterStatus("", 0, 0, List.of(node)));
  }
}
