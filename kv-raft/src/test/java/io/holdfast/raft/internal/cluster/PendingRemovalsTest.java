package io.holdfast.raft.internal.cluster;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.kv.IndeterminateException;
import io.holdfast.kv.time.Clock;
import io.holdfast.raft.internal.engine.Member;
import java.net.InetSocketAddress;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests when the removal of a node completes. */
@Tag("G32")
class PendingRemovalsTest {
  private static final Member SELF = FakeLeaderLog.SELF;
  private static final Member OTHER = new Member(2, 0);
  private static final Member LEAVING = new Member(3, 0);

  private Set<Member> voters = Set.of(SELF, OTHER, LEAVING);
  private Set<Member> coming = Set.of();
  private final PendingRemovals departures = departures();

  private PendingRemovals departures() {
    var log = new FakeLeaderLog();
    var at = InetSocketAddress.createUnresolved("a", 1);
    var book = new AddressBook(Map.of(), Roster.founding(new TreeMap<>(Map.of("n1", at))));
    var desk =
        new ClusterDesk(
            log, new MemberListUpdater(book, log), () -> voters, () -> coming, Clock.SYSTEM);
    return new PendingRemovals(log, new PeerClient(log), desk);
  }

  @Test
  void shouldCompleteARemovalOnlyOnceTheNodeIsNoLongerAVoter() {
    CompletableFuture<Void> gone = departures.of(LEAVING.number());
    departures.poll();
    assertFalse(gone.isDone());

    voters = Set.of(); // not known at this moment
    departures.poll();
    assertFalse(gone.isDone());

    voters = Set.of(SELF, OTHER);
    departures.poll();
    assertTrue(gone.isDone());
    gone.join();
  }

  /** A node that is removed while it catches up may still be promoted to voter. */
  @Test
  void shouldWaitForAPendingVoterChange() {
    voters = Set.of(SELF, OTHER);
    coming = Set.of(LEAVING);
    CompletableFuture<Void> gone = departures.of(LEAVING.number());
    departures.poll();
    assertFalse(gone.isDone());

    coming = Set.of();
    departures.poll();
    assertTrue(gone.isDone());
  }

  @Test
  void shouldTimeOutAPendingRemoval() {
    CompletableFuture<Void> gone = departures.of(LEAVING.number());
    for (int look = 0; look < 1000 && !gone.isDone(); look++) {
      departures.poll();
    }
    requireUnknown(gone);
  }

  @Test
  void shouldFailWaitersWhenTheNodeCloses() {
    CompletableFuture<Void> before = departures.of(LEAVING.number());
    departures.close();
    requireUnknown(before);
    requireUnknown(departures.of(LEAVING.number()));
  }

  private static void requireUnknown(CompletableFuture<Void> departure) {
    assertTrue(departure.isDone());
    var why = assertThrows(CompletionException.class, departure::join);
    assertInstanceOf(IndeterminateException.class, why.getCause());
  }
}
