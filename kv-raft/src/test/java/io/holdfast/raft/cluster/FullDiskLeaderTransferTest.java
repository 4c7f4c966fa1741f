package io.holdfast.raft.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.holdfast.raft.cluster.PeerQuestion.Answer;
import io.holdfast.raft.engine.Member;
import io.holdfast.raft.engine.PeerAnswer;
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

/** To whom a leader without room gives the lead. */
@Tag("G15")
class FullDiskLeaderTransferTest {
  private static final Member OTHER = new Member(2, 0);
  private static final Member LEAVING = new Member(3, 0);

  /** Enough for the first step. */
  private static final int LOOKS = 10;

  private final Map<Member, Long> appliedWithRoom = new HashMap<>();
  private final List<Member> heirs = new ArrayList<>();

  private void look() {
    var log = new FullLeader();
    var addresses = new TreeMap<String, InetSocketAddress>();
    addresses.put("n1", InetSocketAddress.createUnresolved("a", 1));
    addresses.put("n2", InetSocketAddress.createUnresolved("b", 1));
    var book = new AddressBook(Map.of(), Roster.founding(addresses));
    var desk = new ClusterDesk(log, new MemberListUpdater(book, log), Set::of, Set::of);
    var lead = new FullDiskLeaderTransfer(book, log, new PeerClient(log), desk);
    for (int i = 0; i < LOOKS; i++) {
      lead.poll();
    }
  }

  /** Whoever removed it may stop it at any moment, and writes would wait for the next leader. */
  @Test
  void shouldPassOverWhoeverIsToLeave() {
    appliedWithRoom.put(OTHER, 7L);
    appliedWithRoom.put(LEAVING, 9L);

    look();

    assertEquals(List.of(OTHER), heirs);
  }

  @Test
  void shouldKeepTheLeadWhereOnlyWhoeverIsToLeaveHasRoom() {
    appliedWithRoom.put(LEAVING, 9L);

    look();

    assertEquals(List.of(), heirs);
  }

  /** Leads with a full disk, and has others answer how they are. */
  private final class FullLeader extends FakeLeaderLog {
    @Override
    public boolean hasRoom() {
      return false;
    }

    @Override
    public void ask(Member peer, byte[] request, Duration timeout, PeerAnswer answer) {
      long applied = appliedWithRoom.getOrDefault(peer, 0L);
      var health =
          new Answer.Health(1, false, Set.of(), Set.of(), applied, applied > 0, "test", "");
      answer.answered(PeerQuestion.encode(health));
    }

    @Override
    public Set<Member> now() {
      return Set.of(SELF, OTHER, LEAVING);
    }

    @Override
    public @Nullable String transfer(Member to) {
      heirs.add(to);
      return null;
    }
  }
}
