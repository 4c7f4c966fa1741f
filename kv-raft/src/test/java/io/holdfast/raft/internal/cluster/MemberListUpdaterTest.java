package io.holdfast.raft.internal.cluster;

import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.holdfast.kv.UnavailableException;
import io.holdfast.raft.internal.engine.Member;
import java.net.InetSocketAddress;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("G32")
class MemberListUpdaterTest {
  private static final Member OTHER = new Member(2, 0);

  @Test
  void shouldNotLetAFollowerWriteAFirstListThatOmitsAVoter() {
    var alone = new TreeMap<>(Map.of("n1", InetSocketAddress.createUnresolved("localhost", 1)));
    var book = new AddressBook(alone, Roster.founding(alone));
    book.voting(Set.of(FakeLeaderLog.SELF, OTHER));
    var follower =
        new FakeLeaderLog() {
          @Override
          public Member leader() {
            return OTHER;
          }

          @Override
          public CompletableFuture<Void> readBarrier() {
            return CompletableFuture.completedFuture(null);
          }
        };

    var read = new MemberListUpdater(book, follower).read();

    var failure = assertThrows(CompletionException.class, read::join);
    assertInstanceOf(UnavailableException.class, failure.getCause());
  }
}
