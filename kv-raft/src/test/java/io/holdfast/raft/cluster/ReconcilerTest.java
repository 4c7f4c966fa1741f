package io.holdfast.raft.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.holdfast.raft.engine.Member;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests the voters that a leader reports during a removal. */
@Tag("G32")
class ReconcilerTest {
  private static final Member OTHER = new Member(2, 0);
  private static final Member LEAVING = new Member(3, 0);

  private final AddressBook book = new AddressBook(Map.of(), Roster.NONE);
  private final Reconciler reconciler = reconciler();

  private Reconciler reconciler() {
    var log =
        new FakeLeaderLog() {
          @Override
          public Set<Member> now() {
            return Set.of(SELF, OTHER);
          }
        };
    return new Reconciler(book, log, new MemberListUpdater(book, log), new PeerClient(log), null);
  }

  /** It must not be stopped yet, because the change needs both majorities to complete. */
  @Test
  void shouldListANodeAsAVoterUntilItsRemovalCompletes() {
    book.voting(Set.of(FakeLeaderLog.SELF, OTHER, LEAVING));
    assertEquals(Set.of(FakeLeaderLog.SELF, OTHER, LEAVING), reconciler.voters());

    book.voting(Set.of(FakeLeaderLog.SELF, OTHER));
    assertEquals(Set.of(FakeLeaderLog.SELF, OTHER), reconciler.voters());
  }
}
