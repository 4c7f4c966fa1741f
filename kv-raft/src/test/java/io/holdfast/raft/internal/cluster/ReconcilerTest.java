package io.holdfast.raft.internal.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.holdfast.kv.internal.engine.command.Command;
import io.holdfast.kv.internal.engine.command.Outcome;
import io.holdfast.raft.internal.engine.Member;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests what a leader reports and does while its voters change. */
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

  @Test
  void shouldWriteWhileAnIdleClusterWaitsForANewNode() {
    var written = new ArrayList<Command>();
    var log =
        new FakeLeaderLog() {
          @Override
          public Set<Member> now() {
            return Set.of(SELF);
          }

          @Override
          public void change(Set<Member> to, Consumer<@Nullable String> done) {}

          @Override
          public CompletableFuture<Outcome> submit(Command command) {
            written.add(command);
            return new CompletableFuture<>();
          }
        };
    var nodes =
        List.of(
            ClusterNode.at("n1", FakeLeaderLog.SELF, InetSocketAddress.createUnresolved("a", 1)),
            ClusterNode.at("n2", OTHER, InetSocketAddress.createUnresolved("b", 1)));
    var two = new AddressBook(Map.of(), new Roster(1, 3, nodes));
    var growing =
        new Reconciler(two, log, new MemberListUpdater(two, log), new PeerClient(log), null);

    for (int i = 0; i < 20; i++) {
      growing.poll();
    }

    assertEquals(List.of(Command.Expire.in(1), Command.Expire.in(1)), written);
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
