package io.holdfast.raft.internal.store;

import static io.holdfast.raft.internal.store.LinkedGroup.LONG_SECONDS;
import static io.holdfast.raft.internal.store.LinkedGroup.write;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.raft.internal.store.LinkedGroup.Asked;
import io.holdfast.raft.internal.store.LinkedGroup.Leading;
import io.holdfast.raft.internal.store.LinkedGroup.Node;
import io.holdfast.testkit.Eventually;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(value = 120, unit = TimeUnit.SECONDS)
@Tag("extended")
class LinkedGroupTest {
  private final LinkedGroup group;

  LinkedGroupTest(@TempDir Path folder) {
    this.group = new LinkedGroup(folder, address -> address);
  }

  @AfterEach
  void stop() {
    group.close();
  }

  @Test
  void shouldApplyTheLeadersProposalsOnEveryNode() throws Exception {
    Leading leading = group.leader();

    var expected = write(leading, 0, 50);

    for (Node node : group.nodes()) {
      assertTrue(holds(() -> node.applied().equals(expected)), () -> node + ": " + node.applied());
    }
  }

  @Test
  @Tag("G51")
  void shouldRejectAProposalOfAnotherTerm() throws Exception {
    Leading leading = group.leader();
    var stale = new LinkedGroup.Asked();

    leading.node().propose(leading.term() - 1, "stale", stale);

    assertEquals("failed", stale.end.get());
  }

  @Test
  void shouldContinueWithoutTheLeaderAndLoseNoAcknowledgedWrite() throws Exception {
    Leading first = group.leader();
    var expected = new ArrayList<>(write(first, 0, 20));

    first.node().close();
    Leading second = group.leader();
    expected.addAll(write(second, 20, 20));

    for (Node node : group.nodes()) {
      if (node != first.node()) {
        assertTrue(
            holds(() -> node.applied().equals(expected)), () -> node + ": " + node.applied());
      }
    }
  }

  /** The leader and one follower are no majority of the two new voters. */
  @Test
  @Tag("G1")
  void shouldFailLinearizableReadsOnALeaderThatIsRemovingItself() throws Exception {
    Leading leading = group.leader();
    write(leading, 0, 1);
    group.nodes().stream().filter(each -> each != leading.node()).findFirst().orElseThrow().close();
    leading.node().confirm();

    leading.node().removeItself();

    assertThrows(ExecutionException.class, leading.node()::confirm);
  }

  @Test
  void shouldCatchUpANodeAfterAnOutage() throws Exception {
    Leading leading = group.leader();
    Node away =
        group.nodes().stream().filter(each -> each != leading.node()).findFirst().orElseThrow();
    away.close();
    var expected = write(leading, 0, 30);

    Node back = away.again();

    assertTrue(holds(() -> back.applied().equals(expected)), () -> back + ": " + back.applied());
  }

  @Test
  void shouldNotAcknowledgeWithoutAMajority() throws Exception {
    Leading leading = group.leader();
    write(leading, 0, 1);
    group.nodes().stream().filter(each -> each != leading.node()).forEach(Node::close);

    var proposal = new Asked();
    leading.node().propose(leading.term(), "alone", proposal);

    assertEquals("failed", proposal.end.get(LONG_SECONDS, TimeUnit.SECONDS));
  }

  @Test
  void shouldServeLinearizableReadsOnEveryNode() throws Exception {
    Leading leading = group.leader();
    for (Node node : group.nodes()) {
      // A follower may learn of the leader only after the first write has been committed.
      Eventually.once(
          Duration.ofSeconds(LONG_SECONDS),
          ExecutionException.class,
          () -> {
            node.confirm();
            return true;
          });
    }
    for (int i = 0; i < 20; i++) {
      var expected = write(leading, i, 1).get(0);
      for (Node node : group.nodes()) {
        node.confirm();
        assertTrue(node.applied().contains(expected), () -> node + " is stale");
      }
    }
  }

  @Test
  void shouldAcceptACommitIndexOnlyFromTheCurrentTerm() throws Exception {
    Leading leading = group.leader();
    var expected = write(leading, 0, 1);
    var before = new Leading(leading.node(), leading.term() - 1);

    for (Node node : group.nodes()) {
      if (node != leading.node()) {
        assertTrue(holds(() -> node.learnsFrom(leading)), () -> node + " learns nothing");
        assertTrue(holds(() -> node.applied().equals(expected)), () -> node + " did not apply it");
        assertFalse(node.learnsFrom(before), () -> node + " believes an earlier term");
      }
    }
    assertTrue(group.keptItsLeader());
  }

  private static boolean holds(BooleanSupplier condition) throws InterruptedException {
    long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(LONG_SECONDS);
    while (!condition.getAsBoolean()) {
      if (System.nanoTime() > end) {
        return false;
      }
      Thread.onSpinWait();
      TimeUnit.MILLISECONDS.sleep(1); // polling another node's progress; bounded above
    }
    return true;
  }
}
