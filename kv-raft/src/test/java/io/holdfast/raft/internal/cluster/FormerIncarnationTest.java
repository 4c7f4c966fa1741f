package io.holdfast.raft.internal.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.holdfast.kv.time.Clock;
import io.holdfast.raft.internal.engine.Member;
import java.net.InetSocketAddress;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class FormerIncarnationTest {
  @Test
  void shouldDialEveryVoterButTheOneThatItReplaces() {
    var dialled = new HashSet<Member>();
    var log =
        new FakeLeaderLog() {
          @Override
          public Member self() {
            return new Member(2, 1);
          }

          @Override
          public boolean reaches(Member peer) {
            dialled.add(peer);
            return false;
          }
        };
    var nodes = new TreeMap<>(Map.of("n1", InetSocketAddress.createUnresolved("n1", 6222)));
    var book = new AddressBook(nodes, Roster.founding(nodes));
    book.voting(Set.of(new Member(1, 0), new Member(2, 0), new Member(3, 0)));

    new Cluster("directories", () -> "id", book, log, null, Clock.SYSTEM).look();

    assertEquals(Set.of(new Member(1, 0), new Member(3, 0)), dialled);
  }
}
