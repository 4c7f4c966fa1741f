package io.holdfast.raft.internal.apply;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.kv.BucketConfig;
import io.holdfast.kv.Bytes;
import io.holdfast.kv.WriteOptions;
import io.holdfast.kv.internal.engine.command.Command;
import io.holdfast.kv.internal.engine.command.EntryHeader;
import io.holdfast.kv.internal.engine.command.LeaseTime;
import io.holdfast.kv.internal.engine.command.WallTime;
import io.holdfast.kv.internal.engine.state.StateMachine;
import io.holdfast.raft.internal.engine.Member;
import io.holdfast.raft.internal.engine.PeerAnswer;
import io.holdfast.raft.internal.listener.StorageListener;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Three states that are compared, without a network. */
@Tag("G7")
class StateComparisonTest {
  private static final Member ONE = new Member(1, 0);
  private static final Member TWO = new Member(2, 0);
  private static final Member THREE = new Member(3, 0);

  private final Map<Integer, Node> nodes = new TreeMap<>();
  private final List<String> stopped = new ArrayList<>();

  private boolean oneRelease = true;

  StateComparisonTest() {
    for (Member member : List.of(ONE, TWO, THREE)) {
      nodes.put(member.number(), new Node(member));
    }
  }

  private Node node(Member member) {
    return Objects.requireNonNull(nodes.get(member.number()));
  }

  private final class Node {
    final StateMachine state = new StateMachine();
    final StateCheckpoints checkpoints = new StateCheckpoints(Runnable::run);
    final StateComparison comparison;
    boolean reachable = true;
    long index;

    Node(Member self) {
      comparison =
          new StateComparison(
              self,
              Member::toString,
              checkpoints,
              this::ask,
              voters -> CompletableFuture.completedFuture(oneRelease),
              cause -> stopped.add(self.number() + ": " + cause.getMessage()),
              StorageListener.NONE);
    }

    private void ask(Member peer, byte[] question, Duration timeout, PeerAnswer answer) {
      if (node(peer).reachable) {
        answer.answered(node(peer).comparison.answer(StateHashRequest.read(question)).encode());
      } else {
        answer.lost("away");
      }
    }

    void apply(Duration lease, Command command) {
      LeaseTime before = state.leaseTime();
      var header =
          new EntryHeader(
              ++index, 1, new WallTime(lease.toNanos()), new LeaseTime(lease.toNanos()));
      state.apply(header, List.of(command));
      checkpoints.applied(before, state.leaseTime(), state::capture);
    }
  }

  private static Command put(String value) {
    return Command.Write.of("B", WriteOptions.DEFAULT.put("k", Bytes.utf8(value)));
  }

  /** All nodes apply the same entries, except for the value of one put. */
  private void apply(String one, String two, String three) {
    var values = List.of(one, two, three);
    for (Node each : nodes.values()) {
      each.apply(Duration.ofSeconds(1), new Command.CreateBucket(BucketConfig.of("B")));
    }
    int at = 0;
    for (Node each : nodes.values()) {
      each.apply(Duration.ofSeconds(11), put(values.get(at++)));
    }
  }

  private void look(Member leader) {
    node(leader).comparison.poll(Set.of(ONE, TWO, THREE));
  }

  @Test
  void shouldStopNoNodeWhenAllHashesAreEqual() {
    apply("v", "v", "v");
    look(ONE);
    assertEquals(2, node(ONE).checkpoints.newest().orElseThrow().index());
    assertEquals(List.of(), stopped);
  }

  @Test
  void shouldStopAFollowerWhoseStateDiffersFromTheMajority() {
    apply("v", "v", "other");
    look(ONE);
    assertEquals(1, stopped.size(), stopped::toString);
    assertTrue(stopped.get(0).startsWith("3: the state of this node at log entry 2 differs"));
  }

  @Test
  void shouldStopALeaderWhoseStateDiffersFromTheMajority() {
    apply("other", "v", "v");
    look(ONE);
    assertEquals(1, stopped.size(), stopped::toString);
    assertTrue(stopped.get(0).startsWith("1: "), stopped::toString);
  }

  @Test
  void shouldStopAllNodesWithoutAMajorityHashOnceAllHaveReported() {
    apply("one", "two", "three");
    node(THREE).reachable = false;
    look(ONE);
    assertEquals(List.of(), stopped);

    node(THREE).reachable = true;
    look(ONE);

    assertAllStopped();
  }

  @Test
  void shouldStopNoNodeWithoutAMajorityHashWhileReleasesDiffer() {
    apply("one", "two", "three");
    oneRelease = false;
    look(ONE);
    assertEquals(List.of(), stopped);

    oneRelease = true;
    look(ONE);

    assertAllStopped();
  }

  @Test
  void shouldStopTheLeaderAlthoughAPeerDoesNotAnswerTheNotice() {
    apply("one", "two", "three");
    oneRelease = false;
    look(ONE);
    oneRelease = true;
    node(THREE).reachable = false;

    look(ONE);

    assertEquals(List.of('2', '1'), stopped.stream().map(each -> each.charAt(0)).toList());
  }

  private void assertAllStopped() {
    assertEquals(
        List.of('1', '2', '3'),
        stopped.stream().map(each -> each.charAt(0)).distinct().sorted().toList());
    assertTrue(stopped.stream().allMatch(each -> each.contains("'holdfast recover'")));
  }

  /** If two states differ, only the third shows which is correct. */
  @Test
  void shouldRetryANodeThatDidNotReply() {
    apply("v", "other", "v");
    node(THREE).reachable = false;
    look(ONE);
    assertEquals(List.of(), stopped);
    node(THREE).reachable = true;
    look(ONE);
    assertEquals(1, stopped.size(), stopped::toString);
    assertTrue(stopped.get(0).startsWith("2: "), stopped::toString);
  }

  /** A node that lags, or has come in by a snapshot, has hashed nothing there yet. */
  @Test
  void shouldWaitForALaggingNode() {
    for (Node each : List.of(node(ONE), node(TWO))) {
      each.apply(Duration.ofSeconds(1), new Command.CreateBucket(BucketConfig.of("B")));
      each.apply(Duration.ofSeconds(11), put("v"));
    }
    look(ONE);
    node(THREE).apply(Duration.ofSeconds(1), new Command.CreateBucket(BucketConfig.of("B")));
    node(THREE).apply(Duration.ofSeconds(11), put("other"));
    look(ONE);
    assertEquals(1, stopped.size(), stopped::toString);
    assertTrue(stopped.get(0).startsWith("3: "), stopped::toString);
  }

  /** During an upgrade, releases with different state formats run side by side. */
  @Test
  void shouldNotCompareHashesOfDifferentFormats() {
    apply("v", "v", "v");
    var mine = node(ONE).checkpoints.newest().orElseThrow();
    var question =
        new StateHashRequest.MajorityHash(mine.index(), mine.form() + 1, mine.hash() + 1);
    assertEquals(StateHashRequest.Response.UNKNOWN, node(ONE).comparison.answer(question));
    assertEquals(List.of(), stopped);
  }

  @Test
  void shouldHashTheStateAtTheSameLogIndexOnEveryNode() {
    for (Node each : nodes.values()) {
      each.apply(Duration.ofSeconds(1), new Command.CreateBucket(BucketConfig.of("B")));
      for (int second = 5; second < 100; second += 7) {
        each.apply(Duration.ofSeconds(second), put("v" + second));
      }
      each.apply(Duration.ofSeconds(99), put("in the same ten seconds"));
    }
    var first = node(ONE).checkpoints.newest().orElseThrow();
    assertEquals(first, node(TWO).checkpoints.newest().orElseThrow());
    // The first entry at or after 90 s, which is at 96 s: the 15th.
    assertEquals(15, first.index());
  }
}
