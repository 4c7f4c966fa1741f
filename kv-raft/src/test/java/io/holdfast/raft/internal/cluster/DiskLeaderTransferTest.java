package io.holdfast.raft.internal.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.kv.time.Clock;
import io.holdfast.raft.internal.cluster.PeerQuestion.Answer;
import io.holdfast.raft.internal.engine.Member;
import io.holdfast.raft.internal.engine.PeerAnswer;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests when a leader with a full or slow disk gives up leadership, and to which node. */
@Tag("G15")
@Tag("G33")
class DiskLeaderTransferTest {
  private static final Member SECOND = new Member(2, 0);
  private static final Member THIRD = new Member(3, 0);

  /** Enough for the first attempt. */
  private static final int POLLS = 10;

  private final Map<Member, Long> appliedWithRoom = new HashMap<>();
  private final Map<Member, DiskSpeed> speeds = new HashMap<>();
  private final List<Member> heirs = new ArrayList<>();
  private boolean full = true;
  private DiskSpeed ownSpeed = DiskSpeed.FAST;
  private boolean stalled;
  private Set<Member> notified = Set.of();

  /** Polls a leader of three voters, of which the first {@code members} are to stay. */
  private void poll(int members, int polls) {
    var log = new Leader();
    var addresses = new TreeMap<String, InetSocketAddress>();
    for (int number = 1; number <= members; number++) {
      addresses.put("n" + number, InetSocketAddress.createUnresolved("host" + number, 1));
    }
    var book = new AddressBook(Map.of(), Roster.founding(addresses));
    var desk =
        new ClusterDesk(log, new MemberListUpdater(book, log), Set::of, Set::of, Clock.SYSTEM);
    var transfer = new DiskLeaderTransfer(book, log, new PeerClient(log), desk);
    var stepDown = new SlowDiskStepDown(book, log, new PeerClient(log));
    for (int i = 0; i < polls; i++) {
      stepDown.poll();
      transfer.poll();
    }
  }

  /** Whoever removed it may stop it at any moment, and writes would wait for the next leader. */
  @Test
  void shouldSkipNodesThatAreBeingRemoved() {
    appliedWithRoom.put(SECOND, 7L);
    appliedWithRoom.put(THIRD, 9L);

    poll(2, POLLS);

    assertEquals(List.of(SECOND), heirs);
  }

  @Test
  void shouldStayLeaderIfOnlyALeavingNodeHasSpace() {
    appliedWithRoom.put(THIRD, 9L);

    poll(2, POLLS);

    assertEquals(List.of(), heirs);
  }

  @Test
  void shouldPreferAFastDiskWhenTransferringFromAFullOne() {
    followers(DiskSpeed.FAST, DiskSpeed.SLOW);

    poll(3, POLLS);

    assertEquals(List.of(SECOND), heirs);
  }

  @Test
  void shouldStepDownWhenTheDiskIsSlow() {
    slowLeader(DiskSpeed.FAST, DiskSpeed.FAST);
    poll(3, POLLS);
    assertEquals(Set.of(SECOND, THIRD), notified);
  }

  @Test
  void shouldLeaveAStalledDiskForModerateOnes() {
    slowLeader(DiskSpeed.MODERATE, DiskSpeed.MODERATE);
    stalled = true;
    poll(3, POLLS);
    assertEquals(Set.of(SECOND, THIRD), notified);
  }

  @Test
  void shouldNotStepDownAfterASingleSlowDiskReading() {
    slowLeader(DiskSpeed.FAST, DiskSpeed.FAST);

    poll(3, 1);
    assertEquals(Set.of(), notified);
  }

  @ParameterizedTest
  @CsvSource({"SLOW, SLOW", "FAST, SLOW", "MODERATE, MODERATE", "FAST, UNKNOWN"})
  void shouldNotStepDownUnlessMostNodesHaveFastDisks(DiskSpeed second, DiskSpeed third) {
    slowLeader(second, third);

    poll(3, 100);
    assertEquals(Set.of(), notified);
  }

  private void slowLeader(DiskSpeed second, DiskSpeed third) {
    full = false;
    ownSpeed = DiskSpeed.SLOW;
    followers(second, third);
  }

  private void followers(DiskSpeed second, DiskSpeed third) {
    appliedWithRoom.putAll(Map.of(SECOND, 7L, THIRD, 9L));
    speeds.putAll(Map.of(SECOND, second, THIRD, third));
  }

  private final class Leader extends FakeLeaderLog {
    @Override
    public boolean hasRoom() {
      return !full;
    }

    @Override
    public DiskSpeed diskSpeed() {
      return ownSpeed;
    }

    @Override
    public void ask(Member peer, byte[] request, Duration timeout, PeerAnswer answer) {
      long applied = appliedWithRoom.getOrDefault(peer, 0L);
      DiskSpeed speed = speeds.getOrDefault(peer, DiskSpeed.UNKNOWN);
      Answer reply =
          new Answer.Health(1, false, Set.of(), Set.of(), applied, applied > 0, "test", "", speed);
      answer.answered(PeerQuestion.encode(reply));
    }

    @Override
    public Set<Member> now() {
      assertTrue(full, "a step-down must not wait for a lock of JRaft");
      return logged();
    }

    @Override
    public Set<Member> logged() {
      return Set.of(SELF, SECOND, THIRD);
    }

    @Override
    public @Nullable String transfer(Member to) {
      heirs.add(to);
      return null;
    }

    @Override
    public boolean isDiskStalled() {
      return stalled;
    }

    @Override
    public boolean resign(Member successor, Set<Member> followers) {
      assertEquals(THIRD, successor, "the most up-to-date node");
      notified = Set.copyOf(followers);
      return true;
    }
  }
}
